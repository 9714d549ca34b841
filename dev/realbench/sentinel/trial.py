#!/usr/bin/env python3
"""Kill or freeze the primary of a real Sentinel deployment, and record what the clients see.

    trial.py CASE SERVER_BINARY OUT_DIR BUILT_DIR

Needs root and iproute2. The trial moves into new network and process namespaces, so several can run at once and nothing
outlives them. BUILT_DIR has the programs from paste.py.
"""
import json, os, random, signal, socket, subprocess, sys, time

if os.getpid() != 1:
    os.execvp("unshare", ["unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", sys.executable] + sys.argv)

os.setsid()  # Linux would otherwise schedule all trials of one shell as a single group.
name, server, out, built = sys.argv[1:3] + [os.path.abspath(path) for path in sys.argv[3:5]]
case = json.load(open(os.path.join(os.path.dirname(__file__), "cases.json")))[name]
clients = json.load(open(f"{built}/clients.json"))
SENTINELS = range(26379, 26382)


def start(port, config, *flags):
    os.makedirs(f"{out}/{port}")
    with open(f"{out}/{port}/conf", "w") as f:
        f.write(f"port {port}\ndir {out}/{port}\nlogfile log\n{config}\n")
    return subprocess.Popen([server, f"{out}/{port}/conf", *flags], start_new_session=True)


def ask(port, command):
    try:
        with socket.create_connection(("127.0.0.1", port), 1) as connection:
            connection.sendall(command.encode() + b"\r\n")
            return connection.recv(1 << 16).decode()
    except OSError:
        return ""


def until(condition, limit=120):
    end = time.time() + limit
    while not condition():
        if time.time() > end:
            sys.exit(f"{out}: gave up waiting")
        time.sleep(0.2)


subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
primary = start(6379, 'save ""\nrepl-diskless-sync-delay 0')
start(6380, 'save ""\nreplicaof 127.0.0.1 6379')
until(lambda: "state=online" in ask(6379, "info replication"))
for port in SENTINELS:
    start(port, f"sentinel monitor main 127.0.0.1 6379 2\nsentinel down-after-milliseconds main {case['down_after']}000",
          "--sentinel")
until(lambda: all("slaves=1,sentinels=3" in ask(port, "info sentinel") for port in SENTINELS))

java = "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xmx200m -cp"
programs = {"lettuce": f"{java} .:lettuce7/* LettuceJobs", "jedis": f"{java} .:jedis/* JedisJobs",
            "redis-py": f"{sys.executable} jobs.py", "ioredis": "node jobs.js", "go-redis": "./jobs"}
for library, command in programs.items():
    subprocess.Popen([*command.split(), "jobs" if case["jobs"] else "idle"], cwd=built, start_new_session=True,
                     stdout=open(f"{out}/{library}.ops", "w"), stderr=open(f"{out}/{library}.err", "w"))
until(lambda: all(os.path.getsize(f"{out}/{library}.ops") for library in programs))
time.sleep(8 + random.random())

zero, failover = time.time(), None
if "signal" in case:
    primary.send_signal(getattr(signal, case["signal"]))
while time.time() < zero + case["seconds"]:
    if not failover and any("6380" in ask(port, "sentinel get-master-addr-by-name main") for port in SENTINELS):
        failover = round(time.time() - zero, 1)
    time.sleep(0.1)
roles = ["consumer", "producer"] if case["jobs"] else ["consumer"]
with open(f"{out}/result.json", "w") as f:
    json.dump({"case": name, "zero": zero, **case, "shards": 1, "failover": failover,
               "configurations": clients, "clients": [f"{label}/{role}" for label in clients for role in roles]}, f)
