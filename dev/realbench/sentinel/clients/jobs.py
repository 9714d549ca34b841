# Each client adds a job every 100 ms, unless the argument is "idle", and has a consumer that takes them with a BRPOP of
# 4 s. The output is that of addresses/clients/writer.py. A consumer's operation starts when its BRPOP ends.
import os, sys, threading, time
from redis.backoff import *
from redis.retry import Retry
from redis.sentinel import Sentinel


def report(label, start, outcome):
    os.write(1, f"{label} 0 {start * 1000:.0f} {(time.time() - start) * 1000:.0f} {outcome}\n".encode())


def attempt(command):
    try:
        command()
        return "ok"
    except Exception as e:
        return type(e).__name__


def consume(label, client):
    while True:
        outcome = attempt(lambda: client.brpop(label, 4))
        report(label + "/consumer", time.time(), outcome)
        if outcome != "ok":
            time.sleep(1)


def produce(label, client):
    add = lambda start: report(label + "/producer", start, attempt(lambda: client.lpush(label, 1)))
    while sys.argv[1] != "idle":
        time.sleep(0.1 - time.time() % 0.1)
        threading.Thread(target=add, args=[time.time()]).start()


def run(label, **options):
    client = Sentinel([("127.0.0.1", 26379 + i) for i in range(3)]).master_for("main", **options)
    for task in consume, produce:
        threading.Thread(target=task, args=[label, client]).start()


# CLIENTS
threading.Event().wait()
