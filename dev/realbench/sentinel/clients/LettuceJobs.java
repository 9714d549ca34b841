import static io.lettuce.core.ClientOptions.DisconnectedBehavior.*;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.lettuce.core.*;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.lettuce.core.resource.*;
import java.time.Duration;

public class LettuceJobs {
    final RedisURI.Builder redisURIBuilder = RedisURI.Builder.sentinel("127.0.0.1", 26379, "main")
            .withSentinel("127.0.0.1", 26380).withSentinel("127.0.0.1", 26381);
    final ClientOptions.Builder clientOptionsBuilder = ClientOptions.builder();
    final ClientResources.Builder clientResourcesBuilder = ClientResources.builder();
    boolean usesMasterReplica = true;

    RedisCommands<String, String> connect(RedisClient client) {
        var uri = redisURIBuilder.build();
        return (usesMasterReplica ? MasterReplica.connect(client, StringCodec.UTF8, uri) : client.connect(uri)).sync();
    }

    void run(String label, String load) {
        var client = RedisClient.create(clientResourcesBuilder.build());
        client.setOptions(clientOptionsBuilder.build());
        var producer = connect(client);
        var consumer = connect(client);
        Jobs.start(label, load, () -> producer.lpush(label, "1"), () -> consumer.brpop(4, label));
    }

    public static void main(String[] args) {
        // CLIENTS
    }
}
