"""Usage: python3 redis-py.py PORT. See ../clients_test.go."""

import sys

import redis

variants = [{}] if redis.VERSION < (5,) else [{}, {"protocol": 3}]
for options in variants:
    cluster = redis.RedisCluster(host="127.0.0.1", port=int(sys.argv[1]), **options)
    for tag in "abc":
        key = "{%s}redis-py" % tag
        cluster.set(key, "12345")
        assert cluster.mget(key, "{%s}missing" % tag) == [b"xxxxx", None]
        assert cluster.memory_usage(key) > 0
        assert cluster.object("encoding", key) == b"embstr"
    assert len(cluster.get_primaries()) == 3
    assert cluster.config_get("maxmemory-policy") == {"maxmemory-policy": "noeviction"}
    assert len(cluster.client_list()) > 1
    assert cluster.info("stats")["total_commands_processed"] > 0
print("ok")
