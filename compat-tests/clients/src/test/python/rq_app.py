"""RQ. "rq worker" loads the job from this file; run directly, it adds jobs for JobQueue.java."""
import os

from redis import Redis
from rq import Queue

from dialog import serve

redis = Redis.from_url(os.environ["REDIS_URL"])


def report(name):
    print("done", name, flush=True)


def add(queue, *names):
    for name in names:
        Queue(queue, connection=redis).enqueue("rq_app.report", name)


if __name__ == "__main__":
    serve(add)
