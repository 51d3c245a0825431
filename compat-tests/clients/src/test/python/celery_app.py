"""Celery with chords. "celery -A" loads this file as a worker; run directly, it adds jobs for JobQueue.java."""
import os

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


def add(queue, *names):
    chord(part.s(name).set(queue=queue) for name in names)(report.s().set(queue=queue))


if __name__ == "__main__":
    serve(add)
