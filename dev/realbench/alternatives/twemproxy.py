"""Reports which memcached servers get the reads that are sent through Twemproxy. See README.md."""

import json
import socket
import subprocess
import tempfile
import time

PROXY_PORT = 26300
SERVER_PORTS = range(26310, 26322)
KEYS = [f"user:{i}" for i in range(3000)]


def request(port, command):
    """Returns the words of each line of the reply to a get or stats command."""
    with socket.create_connection(("127.0.0.1", port)) as conn:
        conn.sendall(command.encode() + b"\r\n")
        return [line.split() for line in iter(conn.makefile().readline, "END\n")]


def reads(port):
    return next(int(line[2]) for line in request(port, "stats") if line[1] == "cmd_get")


def fill(server, port):
    """Stores every key with the server's number as its value, so that a reply shows where it came from."""
    commands = [f"set {key} 0 0 2 noreply\r\n{server:02}\r\n" for key in KEYS]
    request(port, "".join(commands) + "get missing")


def measure(distribution, hash_function, servers):
    ports = SERVER_PORTS[:servers]
    with tempfile.NamedTemporaryFile("w") as config:
        config.write(f"pool:\n  listen: 127.0.0.1:{PROXY_PORT}\n")
        config.write(f"  distribution: {distribution}\n  hash: {hash_function}\n  servers:\n")
        config.writelines(f"   - 127.0.0.1:{port}:1 server{i}\n" for i, port in enumerate(ports))
        config.flush()
        proxy = subprocess.Popen(["nutcracker", "-v", "0", "-c", config.name, "-s", str(PROXY_PORT + 1)])
        try:
            time.sleep(1)
            before = [reads(port) for port in ports]
            for _ in range(100):
                request(PROXY_PORT, "get user:0")
            hot = [reads(port) - n for port, n in zip(ports, before)]
            owners = [int(line[0]) for line in request(PROXY_PORT, "get " + " ".join(KEYS))[1::2]]
        finally:
            proxy.kill()
            proxy.wait()
    keys = [owners.count(server) for server in range(servers)]
    print(distribution, hash_function, json.dumps({"reads of user:0": hot, "keys": keys}))


def main():
    command = ["memcached", "-u", "nobody", "-l", "127.0.0.1", "-p"]
    processes = [subprocess.Popen(command + [str(port)]) for port in SERVER_PORTS]
    try:
        time.sleep(2)
        for server, port in enumerate(SERVER_PORTS):
            fill(server, port)
        for distribution, hash_function in ("ketama", "md5"), ("modula", "md5"), ("ketama", "fnv1a_64"):
            for servers in 3, 12:
                measure(distribution, hash_function, servers)
    finally:
        for process in processes:
            process.kill()


main()
