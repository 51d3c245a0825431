#!/bin/sh
# Writes the data folders for OlderFoldersTest, one archive for each mode: write.sh JAR FOLDER
# Run it once for each cluster version, with the first release that has it. Existing archives stay as they are.
set -eu
jar=$(readlink -f "$1")
out=$(mkdir -p "$2" && readlink -f "$2")
work=$(mktemp -d)
pids=
trap 'kill -9 $pids 2>/dev/null || true; rm -r "$work"' EXIT

cli() { redis-cli -e -c -p 7390 "$@" >/dev/null; }
await() { until redis-cli -p "739$1" INFO everything 2>/dev/null | grep -q "^$2"; do sleep 1; done; }

# One key of each type, all in one slot.
fill() {
    cli SET "{a}$1:string" value PXAT 9999999999999
    cli RPUSH "{a}$1:list" one two
    cli HSET "{a}$1:hash" field value
    cli SADD "{a}$1:set" member
    cli ZADD "{a}$1:zset" 1.5 member
    cli XADD "{a}$1:stream" 1-1 field value
}

for mode in plain raft async replica; do
    [ ! -f "$out/$mode.zip" ] || continue
    nodes="0 1 2"
    options="--commit-mode $mode --join 127.0.0.1:17390,127.0.0.1:17391,127.0.0.1:17392"
    [ $mode != plain ] || { nodes=0 && options="--cluster-enabled no"; }
    if [ $mode = raft ]; then
        options="$options --cross-slot-transactions yes"
    else
        options="$options --appendonly yes --appendfsync always"
    fi
    mkdir "$work/$mode" && cd "$work/$mode"
    for n in $nodes; do
        # shellcheck disable=SC2086
        java -Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -jar "$jar" server --port "739$n" --dir "node$n" $options >/dev/null &
        pids="$pids $!"
    done
    for n in $nodes; do await "$n" loading:0; done
    sleep 10 # until all slots have their replicas

    fill snapshot
    if [ $mode = raft ]; then
        head -c 9000000 /dev/zero | cli -x SET "{a}causes a checkpoint"
        for n in $nodes; do until ls "node$n"/raft/checkpoints/*.rdb >/dev/null 2>&1; do sleep 1; done; done
        cli DEL "{a}causes a checkpoint"
        cli MSET key:1 0 key:2 0
    else
        for n in $nodes; do redis-cli -e -p "739$n" BGREWRITEAOF >/dev/null && await "$n" aof_rewrite_in_progress:0; done
    fi
    fill log
    seq 100 | sed 's/.*/SET key:& &/' | cli
    printf "#!lua name=shop\nredis.register_function('answer', function() return 42 end)" | cli -x FUNCTION LOAD
    sleep 3 # until the replicas have everything

    # shellcheck disable=SC2086
    kill -9 $pids && wait
    pids=
    jar --create --no-manifest --file "$out/$mode.zip" node*
done
