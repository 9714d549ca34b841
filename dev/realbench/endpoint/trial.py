#!/usr/bin/env python3
"""Silence the host of a primary, point its DNS name at the promoted replica, and record what Lettuce sees.

    trial.py SERVER_BINARY OUT_DIR BUILT_DIR

Needs root and iproute2, and takes 17 minutes. The trial moves into new network, mount and process namespaces, so no
packet can leave and nothing outlives it. BUILT_DIR has the programs from build.sh.
"""
import json, os, socket, struct, subprocess, sys, threading, time

if os.getpid() != 1:
    os.execvp("unshare", ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child",
                          "--mount-proc", sys.executable] + sys.argv)

os.setsid()  # Linux would otherwise schedule all trials of one shell as a single group.
server, out, built = sys.argv[1], *map(os.path.abspath, sys.argv[2:4])
PRIMARY, REPLICA, MAC = "10.77.0.2", "10.77.0.1", "02:00:00:00:00:02"
FAILOVER, SECONDS, TTL = 11, 1000, 1
RELEASES, USER_TIMEOUTS = ["lettuce@6.8", "lettuce@7.7"], ["0", "3", "5", "20"]
endpoint = PRIMARY


def ip(*lines, inside=()):
    subprocess.run([*inside, "ip", "-batch", "-"], input="\n".join(lines) + "\n", text=True, check=True)


def serve_name():
    listener = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    listener.bind(("127.0.0.1", 53))
    while True:
        query, peer = listener.recvfrom(512)
        end = query.index(0, 12) + 5
        count = int(query[end - 3] == 1)  # The name has only an A record.
        record = struct.pack(">HHHIH", 0xC00C, 1, 1, TTL, 4) + socket.inet_aton(endpoint)
        listener.sendto(query[:2] + struct.pack(">5H", 0x8580, 1, count, 0, 0) + query[12:end] + count * record, peer)


os.makedirs(out)
with open(f"{out}/resolv.conf", "w") as f:
    f.write("nameserver 127.0.0.1\n")
subprocess.run(["mount", "--bind", f"{out}/resolv.conf", "/etc/resolv.conf"], check=True)
host = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE)
host.stdout.readline()
inside = ["nsenter", "-n", "-t", str(host.pid)]
# A fixed neighbor keeps a lost address silent. A failed ARP would report an error.
ip("link set lo up", f"link add v0 type veth peer name eth0 netns {host.pid}", "link set v0 up",
   f"addr add {REPLICA}/24 dev v0", f"neigh add {PRIMARY} lladdr {MAC} dev v0 nud permanent")
ip(f"link set eth0 address {MAC} up", f"addr add {PRIMARY}/24 dev eth0", inside=inside)
threading.Thread(target=serve_name, daemon=True).start()

start = [server, "--protected-mode", "no", "--save", "", "--dir", out, "--logfile"]
subprocess.Popen([*inside, *start, "primary.log"])
subprocess.Popen([*start, "replica.log", "--replicaof", PRIMARY, "6379"])
time.sleep(2)
java = "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xmx200m -cp".split()
for release in RELEASES:
    subprocess.Popen([*java, f".:{release}/*", "Writer", release, *USER_TIMEOUTS], cwd=built, start_new_session=True,
                     stdout=open(f"{out}/{release}.ops", "w"), stderr=open(f"{out}/{release}.err", "w"))
time.sleep(30)
if not all(f"/{USER_TIMEOUTS[-1]}s " in open(f"{out}/{release}.ops").read() for release in RELEASES):
    sys.exit(f"{out}: the clients have not connected")

ip("addr flush dev eth0", inside=inside)
zero = time.time()
time.sleep(FAILOVER)
with socket.create_connection((REPLICA, 6379)) as connection:
    connection.sendall(b"replicaof no one\r\n")
    connection.recv(100)
endpoint = REPLICA
time.sleep(SECONDS - FAILOVER)
with open(f"{out}/result.json", "w") as f:
    json.dump({"zero": zero, "seconds": SECONDS, "shards": 1, "failover": FAILOVER}, f)
