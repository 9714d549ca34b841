import io.lettuce.core.RedisFuture;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import java.util.concurrent.locks.LockSupport;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/**
 * Sends one command every 10 ms through the Lettuce connection that Spring Boot configures, until it is killed.
 *
 * <pre>java -Dspring.data.redis.cluster.nodes=HOST:PORT Load get|append KEY...</pre>
 *
 * It prints "ready" once it is connected, and then a line for each operation that ends: the key, the operation's
 * ID, its latency in nanoseconds, and whether it succeeded. A write appends its ID, so lost writes can be counted.
 */
public class Load {
    private static final long INTERVAL_NANOS = 10_000_000;

    @SuppressWarnings("unchecked")
    public static void main(String[] args) {
        var context = new AnnotationConfigApplicationContext(DataRedisAutoConfiguration.class);
        var connection = context.getBean(RedisConnectionFactory.class).getConnection();
        var redis = (RedisClusterAsyncCommands<byte[], byte[]>) connection.getNativeConnection();
        System.out.println("ready");

        long start = System.nanoTime();
        for (int n = 0; ; n++) {
            long due = start + n * INTERVAL_NANOS;
            while (System.nanoTime() < due) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            String key = args[1 + n % (args.length - 1)];
            String id = Integer.toString(n, Character.MAX_RADIX);
            RedisFuture<?> reply = args[0].equals("get")
                    ? redis.get(key.getBytes())
                    : redis.append(key.getBytes(), (" " + id).getBytes());
            reply.whenComplete((value, error) ->
                    System.out.println(key + " " + id + " " + (System.nanoTime() - due) + " " + (error == null)));
        }
    }
}
