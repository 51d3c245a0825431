"""redis-py against Rondo: python3 redis_py.py plain|cluster|failover HOST:PORT,... PythonClientIT starts the nodes.

With "replicas" it reads from the replica ports of ReplicaPortIT.
With "pauses" it writes until its input ends, and tells ./rondo chaos pauses how long its threads stood still.
"""
import logging
import sys
import threading
import time
import traceback

import redis
from redis.cluster import ClusterNode, RedisCluster
from redis.exceptions import (
    LockNotOwnedError, NoScriptError, RedisClusterException, RedisError, ResponseError, WatchError)

PATIENCE_S = 60
FUNCTION = "#!lua name=redis_py\nredis.register_function('keep', function(keys, args) %s end)"
KEEP = FUNCTION % "return redis.call('SET', keys[1], args[1])"

logging.disable(logging.CRITICAL)  # redis-py logs every redirection with a stack trace
failed = 0


def check(name, body):
    """Runs one check and prints "ok NAME", or what went wrong. The next check runs in either case."""
    global failed
    try:
        body()
        print("ok", name, flush=True)
    except Exception:  # whatever a client throws is a difference to Redis
        failed += 1
        print("FAILED", name, "\n" + traceback.format_exc(), flush=True)


def equal(actual, expected):
    assert actual == expected, f"{actual!r} instead of {expected!r}"


def refused(kind, words, body):
    """The body must fail with this kind of error, whose message contains these words."""
    try:
        result = body()
    except kind as error:
        assert words in str(error), f"{error!r} says nothing of {words!r}"
        return
    raise AssertionError(f"{result!r} instead of an error")


def eventually(what, condition):
    end = time.monotonic() + PATIENCE_S
    while not condition():
        assert time.monotonic() < end, f"it never came true that {what}"
        time.sleep(0.01)


def tell(point, word):
    """Tells whoever started this script that a point is reached, and waits for a word in return."""
    print(point, flush=True)
    equal(sys.stdin.readline().strip(), word)


def values_and_types(client, key):
    equal(client.set(key("s"), "10", ex=100), True)
    equal(client.set(key("s"), "11", nx=True), None)
    equal(client.incrby(key("s"), 5), 15)
    assert 50 < client.ttl(key("s")) <= 100
    binary = bytes((i * 37 + 128) % 256 for i in range(256))
    client.set(key("binary"), binary)
    equal(client.get(key("binary")), binary)
    equal(client.hset(key("h"), mapping={"name": "Ada", "born": 1815}), 2)
    equal(client.hgetall(key("h")), {b"name": b"Ada", b"born": b"1815"})
    equal(client.rpush(key("l"), "a", "b", "c"), 3)
    equal(client.lrange(key("l"), 0, -1), [b"a", b"b", b"c"])
    equal(client.sadd(key("set"), "a", "b"), 2)
    equal(client.smembers(key("set")), {b"a", b"b"})
    equal(client.zadd(key("z"), {"one": 1, "two": 2.5}), 2)
    equal(client.zrange(key("z"), 0, -1, withscores=True), [(b"one", 1.0), (b"two", 2.5)])
    entry = client.xadd(key("x"), {"field": "value"})
    equal(client.xrange(key("x")), [(entry, {b"field": b"value"})])
    equal(client.type(key("x")), b"stream")


def locks(client, names):
    for name in names:
        with client.lock(name, timeout=10, blocking_timeout=5) as lock:
            assert lock.owned()
            equal(client.lock(name, timeout=10).acquire(blocking=False), False)
            equal(lock.extend(20), True)
        equal(client.exists(name), 0)
    lost = client.lock(names[0], timeout=10)
    lost.acquire()
    client.set(names[0], "somebody else")
    refused(LockNotOwnedError, "", lost.release)
    client.delete(names[0])


def scripts(client, names):
    digest = client.script_load("return redis.call('INCRBY', KEYS[1], ARGV[1])")
    equal(client.script_exists(digest, "f" * 40), [True, False])
    for name in names:
        equal(client.evalsha(digest, 1, name, 5), 5)
        equal(client.eval("return redis.call('GET', KEYS[1])", 1, name), b"5")
    equal(client.script_flush(), True)
    refused(NoScriptError, "No matching script", lambda: client.evalsha(digest, 1, names[0], 5))


def functions(client, key):
    """In a cluster redis-py sends each of these to every primary, and all must succeed."""
    in_cluster = isinstance(client, RedisCluster)
    for _ in range(2):
        load_anew(client)
        eventually("the function is there", lambda: keeps(client, key))
        equal(client.get(key), b"v")
        refused(ResponseError, "Library 'redis_py' already exists", lambda: client.function_load(KEEP))
        refused(ResponseError, "Library 'redis_py' already exists", lambda: client.function_load(FUNCTION % "return 1"))
        assert client.function_load(KEEP, replace=True)
        dump = client.function_dump()
        assert client.function_delete("redis_py")
        refused(ResponseError, "Library not found", lambda: client.function_delete("redis_py"))
        if not in_cluster:  # redis-py 4.3 sends a dump to the cluster without its keyword
            assert client.function_restore(dump)
            refused(ResponseError, "already exists", lambda: client.function_restore(dump))
        load_anew(client)
        assert client.function_flush()
        refused(ResponseError, "Function not found", lambda: client.fcall("keep", 1, key, "v"))


def load_anew(client):
    client.function_flush()
    assert client.function_load(KEEP)


def keeps(client, key):
    try:
        return client.fcall("keep", 1, key, "v") == b"OK"
    except ResponseError:
        return False


def listens(subscriber, publish):
    """What is published until something is heard."""
    subscriber.subscribe("news")
    subscriber.psubscribe("weather.*")

    def hears(channel, text):
        def heard():
            publish(channel, text)
            message = subscriber.get_message(ignore_subscribe_messages=True, timeout=0.1)
            return message is not None and message["data"] == text.encode()

        eventually(f"{text} is heard", heard)

    hears("news", "hello")
    hears("weather.today", "rain")
    subscriber.close()


# ---- a plain server ----


def plain_checks(host, port):
    client = redis.Redis(host, port)
    check("values of all types come back", lambda: values_and_types(client, "plain:{}".format))
    check("a pipeline has each reply in order", lambda: plain_pipeline(client))
    check("a transaction fails when a watched key was changed", lambda: watched(client))
    check("locks are held by one, and given back", lambda: locks(client, ["lock:1", "lock:2"]))
    check("scripts run by their hash", lambda: scripts(client, ["script:1", "script:2"]))
    check("a registered script is loaded where it is unknown", lambda: registered(client))
    check("functions are loaded, called and deleted", lambda: functions(client, "function"))
    check("subscribers hear channels and patterns", lambda: listens(client.pubsub(), client.publish))
    check("every key is scanned, counted and flushed", lambda: plain_keyspace(client))
    check("databases are apart", lambda: databases(client, host, port))


def plain_pipeline(client):
    pipeline = client.pipeline(transaction=False)
    for i in range(500):
        pipeline.incrby("pipelined", i)
    equal(pipeline.execute()[-1], 499 * 250)
    replies = client.pipeline().set("t", 1).lpush("t", "x").incr("t").execute(raise_on_error=False)
    equal([replies[0], replies[2]], [True, 2])
    assert "WRONGTYPE" in str(replies[1]) or "wrong kind of value" in str(replies[1]), replies


def watched(client):
    client.set("watched", 1)
    with client.pipeline() as pipeline:
        pipeline.watch("watched")
        client.incr("watched")
        pipeline.multi()
        pipeline.set("watched", 10)
        refused(WatchError, "", pipeline.execute)
    equal(client.get("watched"), b"2")


def registered(client):
    add = client.register_script("return redis.call('INCRBY', KEYS[1], ARGV[1])")
    equal(add(keys=["registered"], args=[2]), 2)
    client.script_flush()
    equal(add(keys=["registered"], args=[2]), 4)
    client.script_flush()
    pipeline = client.pipeline()
    add(keys=["registered"], args=[2], client=pipeline)
    equal(pipeline.execute(), [6])


def plain_keyspace(client):
    assert client.flushall()
    names = {f"key:{i}".encode() for i in range(1000)}
    client.mset({name: 1 for name in names})
    equal(client.dbsize(), 1000)
    equal(set(client.scan_iter(count=100)), names)
    equal(set(client.scan_iter(match="key:1*")), {name for name in names if name.startswith(b"key:1")})
    assert client.flushall()
    equal(client.dbsize(), 0)


def databases(client, host, port):
    other = redis.Redis(host, port, db=5)
    other.set("only here", 1)
    equal(client.exists("only here"), 0)
    equal(other.exists("only here"), 1)


# ---- a cluster ----


def cluster_checks(host, port, size):
    client = RedisCluster(host, port)
    spread = [f"spread:{i}" for i in range(100)]
    check("every node is a primary", lambda: every_node(client, size))
    check("values of all types come back", lambda: values_and_types(client, "cluster:{}".format))
    check("locks of all slots are held by one, and given back", lambda: locks(client, [f"lock:{i}" for i in range(30)]))
    check("scripts are loaded on every node", lambda: scripts(client, [f"script:{i}" for i in range(30)]))
    check("functions are loaded, called and deleted", lambda: functions(client, "function"))
    check("every key is scanned, counted and flushed", lambda: cluster_keyspace(client, spread))
    check("a pipeline goes to all slots", lambda: cluster_pipeline(client, spread))
    check("keys of several slots are written and read together", lambda: together(client, spread))
    check("a client that knows the wrong node is redirected", lambda: redirected(client, host, port))
    check("reads that are spread find every key", lambda: spread_reads(client, host, port, spread))
    check("subscribers on any node hear what is published on any", lambda: cluster_pubsub(client))
    check("every node answers commands to all", lambda: all_nodes(client, size))


def every_node(client, size):
    equal(len(client.get_primaries()), size)
    equal(client.get_replicas(), [])
    equal(len(client.get_nodes()), size)


def cluster_keyspace(client, names):
    assert client.flushall()
    for name in names:
        client.set(name, name)
    expected = {name.encode() for name in names}
    equal(client.dbsize(target_nodes=RedisCluster.PRIMARIES), len(names))
    equal(set(client.scan_iter(count=10)), expected)
    equal(set(client.keys("spread:*", target_nodes=RedisCluster.PRIMARIES)), expected)
    assert client.flushall()
    equal(client.dbsize(target_nodes=RedisCluster.PRIMARIES), 0)
    equal([client.get(name) for name in names], [None] * len(names))


def cluster_pipeline(client, names):
    pipeline = client.pipeline()
    for i, name in enumerate(names):
        pipeline.set(name, i)
        pipeline.incr(name)
    equal(pipeline.execute(), [reply for i in range(len(names)) for reply in (True, i + 1)])


def together(client, names):
    client.mset_nonatomic({name: name for name in names})
    equal(client.mget_nonatomic(names), [name.encode() for name in names])
    equal(client.exists(*names), len(names))
    equal(client.delete(*names), len(names))
    refused(RedisClusterException, "same key slot", lambda: client.mget(names))


def redirected(client, host, port):
    misled = RedisCluster(host, port)
    slots = misled.nodes_manager.slots_cache
    nodes = misled.get_primaries()
    for slot, owners in slots.items():
        slots[slot] = [nodes[(nodes.index(owners[0]) + 1) % len(nodes)]]
    for i in range(30):
        equal(misled.set(f"moved:{i}", i), True)
        equal(client.get(f"moved:{i}"), str(i).encode())


def spread_reads(client, host, port, names):
    for name in names:
        client.set(name, name)
    reader = RedisCluster(host, port, read_from_replicas=True)
    for _ in range(3):
        equal([reader.get(name) for name in names], [name.encode() for name in names])


def cluster_pubsub(client):
    nodes = client.get_primaries()
    for i, node in enumerate(nodes):
        publisher = client.get_redis_connection(nodes[(i + 1) % len(nodes)])
        listens(client.pubsub(node=node), publisher.publish)


def all_nodes(client, size):
    equal(client.ping(target_nodes=RedisCluster.ALL_NODES), True)
    equal(client.config_set("slowlog-max-len", 100, target_nodes=RedisCluster.PRIMARIES), True)
    figures = client.info("cluster", target_nodes=RedisCluster.PRIMARIES)
    equal(len(figures), size)
    equal({each["cluster_enabled"] for each in figures.values()}, {1})


# ---- a node dies, another joins ----


class Writer(threading.Thread):
    """Overwrites its keys again and again, and again what could not be written."""

    def __init__(self, connect, number, rest_s):
        super().__init__(daemon=True)
        self.connect = connect
        self.rest_s = rest_s
        self.keys = [f"writer:{number}:{i}" for i in range(50)]
        self.acknowledged = {}
        self.writes = 0
        self.stopped = False
        self.forget()

    def run(self):
        client = self.connect()
        while not self.stopped:
            key = self.keys[self.writes % len(self.keys)]
            try:
                client.set(key, self.writes)
                self.acknowledged[key] = str(self.writes).encode()
                self.writes += 1
                self.longest = self.longest_pause()
                self.written = time.monotonic()
            except RedisError as error:
                self.errors.append(repr(error))
            except RedisClusterException as error:
                self.errors.append(repr(error))
                # Version 4.3 never gets over the death of the node that it asks first, with Redis neither.
                client = self.connect()
            time.sleep(self.rest_s)

    def forget(self):
        self.errors = []
        self.longest = 0
        self.written = time.monotonic()

    def present_pause(self):
        return time.monotonic() - self.written

    def longest_pause(self):
        return max(self.longest, self.present_pause())


def go_on(writers):
    goals = [writer.writes + len(writer.keys) for writer in writers]
    eventually("every writer goes on", lambda: all(w.writes >= goal for w, goal in zip(writers, goals)))


def connector(nodes):
    return lambda: RedisCluster(startup_nodes=[ClusterNode(host, port) for host, port in nodes])


def failover_checks(nodes):
    client = RedisCluster(*nodes[1])  # the first one is killed
    lasting = [f"lasting:{i}" for i in range(300)]
    for key in lasting:
        client.set(key, key)
    writers = [Writer(connector(nodes), number, rest_s=0.01) for number in range(4)]
    for writer in writers:
        writer.start()
    go_on(writers)

    def killed():
        tell("writing", "killed")
        go_on(writers)
        print(sum(len(writer.errors) for writer in writers), "writes failed meanwhile")

    def joined():
        before = [len(writer.errors) for writer in writers]
        tell("going on", "joined")
        go_on(writers)
        equal([writer.errors[count:] for writer, count in zip(writers, before)], [[]] * len(writers))

    def stopped():
        # A client that has done nothing since a node died can fail to look for the others (redis-py 4.3).
        client = RedisCluster(*nodes[1])
        for writer in writers:
            writer.stopped = True
            writer.join(PATIENCE_S)
            equal({key: client.get(key) for key in writer.acknowledged}, writer.acknowledged)
        equal([client.get(key) for key in lasting], [key.encode() for key in lasting])

    check("writes go on when a node is killed", killed)
    check("no write fails while a node joins", joined)
    check("the last acknowledged value of every key is there", stopped)


def replica_checks(host, port):
    client = RedisCluster(host, port, read_from_replicas=True, client_name="redis-py")

    def read():
        for key in (f"redis-py{i}" for i in range(100)):
            client.set(key, key)
            equal([client.get(key), client.get(key)], [key.encode()] * 2)  # the primary and its replica take turns

    check("reads see what was written", read)
    print("primaries:", *(node.name for node in client.get_primaries()))
    print("replicas:", *(node.name for node in client.get_replicas()))
    tell("read", "seen")


def tell_pauses(nodes):
    """Answers as WritingProgram wants it: the longest and the present pause in milliseconds, and the errors."""
    writers = [Writer(connector(nodes), number, rest_s=0.002) for number in range(8)]
    for writer in writers:
        writer.start()
    for line in sys.stdin:
        if line.strip() == "forget":
            for writer in writers:
                writer.forget()
        else:
            longest = max(writer.longest_pause() for writer in writers)
            present = max(writer.present_pause() for writer in writers)
            print(1000 * longest, 1000 * present, sum(len(writer.errors) for writer in writers), flush=True)


def main():
    mode, addresses = sys.argv[1:]
    nodes = [(host, int(port)) for host, port in (address.split(":") for address in addresses.split(","))]
    if mode == "plain":
        plain_checks(*nodes[0])
    elif mode == "cluster":
        cluster_checks(*nodes[0], len(nodes))
    elif mode == "failover":
        failover_checks(nodes)
    elif mode == "replicas":
        replica_checks(*nodes[0])
    else:
        tell_pauses(nodes)
    sys.exit(1 if failed else 0)


main()
