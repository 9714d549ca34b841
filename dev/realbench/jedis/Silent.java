import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicLong;
import redis.clients.jedis.*;

/** Usage: Silent PORT PID TIMING... Freezes the server PID, and prints when each client first succeeds again. */
public class Silent {
    static volatile long frozenAt = Long.MAX_VALUE;

    public static void main(String[] args) throws Exception {
        var seed = new HostAndPort("127.0.0.1", Integer.parseInt(args[0]));
        var timings = List.of(args).subList(2, args.length);
        var recoveries = timings.stream().map(timing -> start(seed, timing)).toList();
        Thread.sleep(5_000);
        new ProcessBuilder("sh", "-c", "kill -STOP " + args[1]).start().waitFor();
        frozenAt = System.currentTimeMillis();
        System.out.println("frozen at " + new Date());
        Thread.sleep(90_000);
        for (int i = 0; i < timings.size(); i++) {
            long millis = recoveries.get(i).get();
            System.out.println(timings.get(i) + ": " + (millis == 0 ? "none" : millis + " ms"));
        }
        Runtime.getRuntime().halt(0);
    }

    /** Starts a client with 50 GETs per second on up to 200 threads. The result is 0 until it has recovered. */
    static AtomicLong start(HostAndPort seed, String timing) {
        int[] values = Arrays.stream(timing.split("/")).mapToInt(Integer::parseInt).toArray();
        var builder = RedisClusterClient.builder();
        builder.nodes(Set.of(seed)).maxAttempts(values[1]).maxTotalRetriesDuration(Duration.ofMillis(values[2]));
        builder.clientConfig(DefaultJedisClientConfig.builder().timeoutMillis(values[0]).build());
        if (values.length > 3) {
            builder.topologyRefreshPeriod(Duration.ofMillis(values[3]));
        }
        var client = builder.build();
        var recovery = new AtomicLong();
        Runnable get = () -> {
            try {
                client.get("b");
            } catch (RuntimeException expected) {
                return;
            }
            long elapsed = System.currentTimeMillis() - frozenAt;
            if (elapsed > 2_000) { // An earlier reply was sent before the freeze.
                recovery.compareAndSet(0, elapsed);
            }
        };
        var threads = new ThreadPoolExecutor(
            0, 200, 60, TimeUnit.SECONDS, new SynchronousQueue<>(), new ThreadPoolExecutor.DiscardPolicy());
        Executors.newScheduledThreadPool(1)
            .scheduleAtFixedRate(() -> threads.execute(get), 0, 20, TimeUnit.MILLISECONDS);
        return recovery;
    }
}
