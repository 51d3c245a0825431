"""The calls of redis-py for filters and sketches. The prefix of the keys must have a hash tag."""

import redis


def filter_calls(client, prefix):
    bloom(client.bf(), prefix + "bf", prefix + "bf2")
    cuckoo(client.cf(), prefix + "cf")
    count_min(client.cms(), prefix + "cms", prefix + "cms2")
    top_k(client.topk(), prefix + "topk")
    digest(client.tdigest(), prefix + "td", prefix + "td2")


def texts(items):
    return [item.decode() if isinstance(item, bytes) else item for item in items]


def field(info, name, attribute):
    """An INFO call returns an object in RESP2, and a dictionary in RESP3."""
    return dict(zip(texts(info), info.values()))[name] if isinstance(info, dict) else getattr(info, attribute)


def bloom(bf, key, copy):
    assert bf.create(key, 0.0001, 2, expansion=4)
    assert bf.add(key, "a")
    assert bf.madd(key, "a", "b") == [0, 1]
    assert bf.insert(key, ["c"], noCreate=True) == [1]
    cursor, chunk = bf.scandump(key, 0)
    while cursor != 0:
        assert bf.loadchunk(copy, cursor, chunk)
        cursor, chunk = bf.scandump(key, cursor)
    assert bf.exists(copy, "a")
    assert bf.mexists(copy, "c", "d") == [1, 0]
    assert field(bf.info(copy), "Capacity", "capacity") == 10


def cuckoo(cf, key):
    assert cf.create(key, 1000, bucket_size=4)
    assert cf.add(key, "a")
    assert not cf.addnx(key, "a")
    assert cf.insert(key, ["a"], nocreate=True) == [1]
    assert cf.insertnx(key, ["a", "b"]) == [0, 1]
    assert cf.exists(key, "b")
    assert cf.delete(key, "b")
    assert cf.mexists(key, "a", "b") == [1, 0]
    assert cf.count(key, "a") == 2
    assert field(cf.info(key), "Bucket size", "bucketSize") == 4


def count_min(cms, key, total):
    assert cms.initbydim(key, 200, 7)
    assert cms.initbyprob(total, 0.01, 0.01)
    assert cms.incrby(key, ["a"], [5]) == [5]
    assert cms.merge(total, 1, [key], [3])
    assert cms.query(total, "a", "b") == [15, 0]
    assert field(cms.info(total), "count", "count") == 15


def top_k(top, key):
    assert top.reserve(key, 1, 50, 4, 0.9)
    assert texts(top.add(key, "a", "b")) == [None, "a"]
    assert texts(top.incrby(key, ["c"], [5])) == ["b"]
    assert top.query(key, "a", "c") == [0, 1]
    assert texts(top.list(key, withcount=True)) == ["c", 5]
    assert float(field(top.info(key), "decay", "decay")) == 0.9


def digest(td, key, total):
    if redis.VERSION < (4, 4):  # most of its calls have a draft syntax, which Redis refuses too
        assert td.execute_command("TDIGEST.CREATE", key, "COMPRESSION", 50)
        assert td.execute_command("TDIGEST.ADD", key, 1, 2, 3, 4.5)
    else:
        assert td.create(key, 50)
        assert td.add(key, [1, 2, 3, 4.5])
        assert td.merge(total, 1, key, override=True)
        assert td.quantile(total, 0.5) == [3]
        assert td.cdf(total, 2.5) == [0.5]
        assert td.rank(total, 0, 2) == [-1, 1]
        assert td.revrank(total, 0, 2) == [4, 2]
        assert td.byrank(total, 0) == [1]
        assert td.byrevrank(total, 0) == [4.5]
        assert float(td.trimmed_mean(total, 0.25, 0.75)) == 2.5
    assert (float(td.min(key)), float(td.max(key))) == (1, 4.5)
    assert field(td.info(key), "Compression", "compression") == 50
    assert td.reset(key)
