"""redis-py's JSON calls, for modules.py."""
import redis


def json_calls(client, prefix, resp):
    json, key = client.json(), prefix + "json"
    document = {"n": 1, "s": "ä", "t": True, "l": [1]}
    assert json.set(key, "$", document)
    assert json.set(key, "$.l", [], nx=True) is None
    assert json.get(key) == document
    assert json.type(key, "$.l") == (["array"] if resp == 2 else [["array"]])
    assert json.numincrby(key, "$.n", 1.5) == [2.5]
    assert json.toggle(key, "$.t") == [0]
    assert json.strappend(key, "b", "$.s") == [3]
    assert json.strlen(key, "$.*") == [None, 3, None, None]
    assert json.arrappend(key, "$.l", 2, 3) == [3]
    assert json.arrinsert(key, "$.l", 0, 0) == [4]
    assert json.arrindex(key, "$.l", 2) == [2]
    assert json.arrpop(key, ".l") == 3
    assert json.arrtrim(key, "$.l", 1, 2) == [2]
    assert json.arrlen(key, ".l") == 2
    assert json.get(key, "$.l", "$.s") == {"$.l": [[1, 2]], "$.s": ["äb"]}
    assert json.mget([key, key + "2"], "$.l") == [[[1, 2]], None]
    assert json.resp(key, ".l") == ["[", 1, 2]
    assert json.objkeys(key) == ["n", "s", "t", "l"]
    assert json.objlen(key) == 4
    assert json.debug("MEMORY", key) > 0
    if redis.VERSION[0] >= 5:
        assert json.mset([(key, "$.n", {"a": 1})])
        assert json.merge(key, "$.n", {"b": 2})
        assert json.get(key, ".n") == {"a": 1, "b": 2}
    assert json.clear(key, "$.l") == 1
    assert json.forget(key, "$.l") == 1
    assert json.delete(key) == 1
