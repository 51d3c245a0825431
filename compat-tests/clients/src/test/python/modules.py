"""redis-py's calls for modules: python3 modules.py SERVER-PORT CLUSTER-PORT PROTOCOL... ModulesIT starts the nodes."""
import sys

import redis

from filter_calls import filter_calls
from json_calls import json_calls

server_port, cluster_port, *protocols = map(int, sys.argv[1:])
for resp in protocols:
    options = {"protocol": resp} if resp == 3 or redis.VERSION[0] >= 5 else {}
    prefix = f"{{python{redis.__version__}:{resp}}}"
    for kind, port in (redis.Redis, server_port), (redis.RedisCluster, cluster_port):
        client = kind("127.0.0.1", port, decode_responses=True, **options)
        json_calls(client, prefix, resp)
        filter_calls(client, prefix)
        print("ok", kind.__name__, resp, flush=True)
