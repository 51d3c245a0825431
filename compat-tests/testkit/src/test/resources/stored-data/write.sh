#!/bin/bash
# Lets a build of Rondo write the fixtures of its cluster version. Needs redis-cli and the ports 7801-7803, 17801-17803.
#
#   ./write.sh CLONE/rondo version-N [FORM...]
#
# The fixtures of a version are written once, by the commit that the manual names for it. They never change.
set -euo pipefail

here=$(dirname "$(readlink -f "$0")")
rondo=$(readlink -f "$1")
out=$(mkdir -p "$2" && readlink -f "$2")
shift 2
work=$(mktemp -d)
pids=()
trap 'kill -KILL "${pids[@]}" 2>/dev/null || true; rm -rf "$work"' EXIT
export RONDO_JAVA_OPTS="-Xmx512m ${RONDO_JAVA_OPTS:-}"

cli() { redis-cli -c -e -p 7801 "$@" >/dev/null; }
await() { for _ in $(seq 1200); do "$@" 2>/dev/null && return; sleep 0.25; done; echo "never true: $*" >&2; exit 1; }
is_whole() {
    if [ "$form" = single ]; then redis-cli -p 7801 PING | grep -q PONG; else "$rondo" admin --node 127.0.0.1:7801 check >/dev/null; fi
}

start() {
    pids=()
    for node in $nodes; do
        "$rondo" server --port $((7801 + node)) --dir "$work/data/node$node" --enable-admin-command yes "${options[@]}" \
            >>"$work/node$node.log" 2>&1 &
        pids+=($!)
    done
    await is_whole
}

stop() {
    kill "-$1" "${pids[@]}"
    wait "${pids[@]}" 2>/dev/null || true
}

write() {
    grep -v '^#' "$here/writes.txt" | sed "s/@/$1/g" | redis-cli -c --no-raw -p 7801 >"$work/replies"
    ! grep '^(error)' "$work/replies" || exit 1
}

has_checkpoint() { compgen -G "$work/data/node$1/*/checkpoints/*.rdb" >/dev/null; }
has_rewritten() { [ "$(redis-cli -p $((7801 + $1)) INFO persistence | grep -cE '^aof_rewrite_(in_progress|scheduled):0')" = 2 ]; }

pad() { cli -i 0.05 -r "$1" EVAL "redis.call('SET', KEYS[1], ('x'):rep($2)) redis.call('DEL', KEYS[1])" 1 '{a}padding'; }

# A Raft log gets its checkpoint when it is long. Then the padding has to leave the WAL. Each start begins a segment, and
# with many segments, writes copy what the oldest one still has.
checkpoint_log() {
    until has_checkpoint 0; do
        pad 1 4000000
        sleep 2
    done
    for node in $nodes; do await has_checkpoint "$node"; done
    while [ "$(du -sm "$work"/data/node*/*/log | sort -n | tail -n 1 | cut -f 1)" -gt 10 ]; do
        stop TERM
        start
        pad 60 1
    done
}

checkpoint() {
    case $form in
        single | sharded | sharded-replica)
            for node in $nodes; do
                redis-cli -e -p $((7801 + node)) BGREWRITEAOF >/dev/null
                await has_rewritten "$node"
            done
            ;;
        *) checkpoint_log ;;
    esac
}

fill() {
    write '{a}old:'
    cli -n 5 SET flushed value
    checkpoint
    write '{a}new:'
    cli INCRBY '{a}old:counter' 2
    cli -n 5 FLUSHDB
    [ "$form" = single ] || [ "$form" = replicated ] || for node in $nodes; do redis-cli -e -p $((7801 + node)) -n 5 FLUSHDB >/dev/null; done
    for i in $(seq 100); do echo "SET key:$i $i"; done | cli
    [ "$form" != sharded-raft ] || { cli CONFIG SET cross-slot-transactions yes && cli MSET key:1 1 key:2 2 key:3 3; }
    cli FUNCTION LOAD $'#!lua name=shop\nredis.register_function("answer", function() return 42 end)'
    cli ACL SETUSER reader on '>secret' '~key:*' +get
    cli CONFIG SET slowlog-max-len 77
    [ "$form" != single ] || cli SAVE
}

pack() {
    find "$work/data" -name reserve -size +0 -delete # only zeros, which keep room on the disk
    rm -f "$out/$1.zip"
    jar --create --no-manifest --file "$out/$1.zip" -C "$2" .
}

for form in ${@:-single sharded sharded-replica sharded-raft replicated}; do
    nodes="0 1 2"
    join=(--join 127.0.0.1:17801,127.0.0.1:17802,127.0.0.1:17803)
    case $form in
        single) nodes=0 options=(--cluster-enabled no --appendonly yes --save '3600 1') ;;
        sharded) options=("${join[@]}" --appendonly yes) ;;
        sharded-replica) options=("${join[@]}" --appendonly yes --commit-mode replica) ;;
        sharded-raft) options=("${join[@]}" --commit-mode raft) ;;
        replicated) options=("${join[@]}" --cluster-enabled no) ;;
    esac
    rm -rf "$work/data" "$work/backups"
    start
    fill
    if [ "$form" = sharded ]; then
        "$rondo" backup --from 127.0.0.1:7801 --name backup "$work/backups" >/dev/null
        pack backup "$work/backups"
    fi
    sleep 3 # longer than any mode keeps an acknowledged write only in memory
    stop KILL
    pack "$form-killed" "$work/data"
    start
    stop TERM
    pack "$form-stopped" "$work/data"
    echo "$form is written"
done
