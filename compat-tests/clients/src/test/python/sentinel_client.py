"""redis-py with Sentinel, for SentinelClientsIT: python3 sentinel_client.py NAME HOST:PORT,..."""
import sys

from redis import exceptions
from redis.sentinel import Sentinel

from dialog import serve

name, addresses = sys.argv[1:]
sentinel = Sentinel([(host, int(port)) for host, port in (address.split(":") for address in addresses.split(","))])
primary = sentinel.master_for(name)


def add(key, member):
    try:
        primary.sadd(key, member)
    except exceptions.ConnectionError:
        return "disconnected"


serve(add)
