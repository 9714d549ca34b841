import java.time.Duration;
import java.util.Set;
import redis.clients.jedis.*;

public class JedisJobs {
    final DefaultJedisClientConfig.Builder clientConfigBuilder = DefaultJedisClientConfig.builder();
    final ConnectionPoolConfig poolConfig = new ConnectionPoolConfig();

    void run(String label, String load) {
        var sentinels = Set.of(sentinel(0), sentinel(1), sentinel(2));
        var client = RedisSentinelClient.builder().masterName("main").sentinels(sentinels)
                .clientConfig(clientConfigBuilder.build()).poolConfig(poolConfig).build();
        Jobs.start(label, load, () -> client.lpush(label, "1"), () -> client.brpop(4, label));
    }

    static HostAndPort sentinel(int i) { return new HostAndPort("127.0.0.1", 26379 + i); }

    public static void main(String[] args) {
        // CLIENTS
    }
}
