"""Django's cache with the backend django-redis, for Cache.java."""
import os

from django.conf import settings
from django.core.cache import cache

from dialog import serve

settings.configure(CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": os.environ["REDIS_URL"]}})


def put(*keys):
    for key in keys:
        cache.set(key, key)


def get(*keys):
    return " ".join(cache.get_many(keys).values())


def clear():
    cache.delete_many(cache.keys("*"))  # cache.clear() would flush the database, which the other applications share


serve(put, get, clear)
