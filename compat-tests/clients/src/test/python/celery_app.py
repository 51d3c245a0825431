"""Celery with chords. "celery -A" loads this file as a worker; run directly, it adds jobs for JobQueue.java."""
import os
import time

from celery import Celery, chord

from dialog import serve

app = Celery("celery_app", broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])


@app.task
def part(name):
    return name


@app.task
def report(names):
    """The body of the chord. It reports the results of all parts."""
    for name in names:
        print(f"done {name}")


@app.task
def slow(name):
    time.sleep(0.05)
    print(f"done {name}")


def flood(queue, *names):
    for name in names:
        slow.apply_async([name], queue=queue, ignore_result=True)


def add(queue, *names):
    chord(part.s(name).set(queue=queue) for name in names)(report.s().set(queue=queue))


if __name__ == "__main__":
    serve(add, flood)
