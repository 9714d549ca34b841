// Usage: Writer LABEL SECONDS... Runs one plain Lettuce connection for each TCP user timeout, where 0 means none.
// Each sends ten commands per second, and prints them in the format of ../addresses/summarize.py.
import io.lettuce.core.*;
import io.lettuce.core.SocketOptions.TcpUserTimeoutOptions;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

public class Writer {
    static void start(String label, int ms) {
        var socketOptionsBuilder = SocketOptions.builder();
        if (ms > 0) {
            socketOptionsBuilder.tcpUserTimeout(
                    TcpUserTimeoutOptions.builder().enable().tcpUserTimeout(Duration.ofMillis(ms)).build());
        }
        var uri = RedisURI.Builder.redis("primary.test").withTimeout(Duration.ofSeconds(2)).build();
        var client = RedisClient.create(uri);
        client.setOptions(ClientOptions.builder().socketOptions(socketOptionsBuilder.build()).build());
        var commands = client.connect().sync();
        Runnable write = () -> Jobs.report(label, System.currentTimeMillis(), Jobs.attempt(() -> commands.incr(label)));
        Jobs.timer.scheduleAtFixedRate(() -> Jobs.threads.submit(write), 0, 100, TimeUnit.MILLISECONDS);
    }

    public static void main(String[] args) {
        for (int i = 1; i < args.length; i++) start(args[0] + "/" + args[i] + "s", 1000 * Integer.parseInt(args[i]));
    }
}
