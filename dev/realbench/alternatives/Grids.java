import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.NearCacheConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.map.MapInterceptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.ignite.Ignition;
import org.apache.ignite.configuration.CacheConfiguration;
import org.apache.ignite.configuration.ClientConfiguration;
import org.apache.ignite.configuration.ClientConnectorConfiguration;
import org.apache.ignite.configuration.IgniteConfiguration;
import org.apache.ignite.events.EventType;
import org.apache.ignite.lang.IgniteProductVersion;
import org.apache.ignite.spi.communication.tcp.TcpCommunicationSpi;
import org.apache.ignite.spi.discovery.tcp.TcpDiscoverySpi;
import org.apache.ignite.spi.discovery.tcp.ipfinder.vm.TcpDiscoveryVmIpFinder;

/** Starts a data grid in this process, and reports which threads serve a hot key. See README.md. */
public class Grids {
    static final String HOST = "127.0.0.1";
    static final int PORT = 26000;
    static final int THREADS = 8;
    static final int CLIENTS = 32;
    static final int KEYS = 1000;
    static final int READ_MILLIS = 50;

    static final Map<String, Integer> readsByThread = new ConcurrentSkipListMap<>();
    static final Map<String, String> data = new HashMap<>();

    public static void main(String[] args) throws Exception {
        for (int i = 0; i < KEYS; i++) {
            data.put("user:" + i, "value");
        }
        int members = Integer.parseInt(args[1]);
        switch (args[0]) {
            case "hazelcast" -> hazelcast(members);
            case "ignite" -> ignite(members);
            default -> throw new IllegalArgumentException("usage: Grids hazelcast|ignite MEMBERS");
        }
        Runtime.getRuntime().halt(0);
    }

    /** Holds the member's thread that executes a read. */
    static void slowRead() {
        readsByThread.merge(Thread.currentThread().getName(), 1, Integer::sum);
        try {
            Thread.sleep(READ_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Reads random keys in a closed loop, and prints the throughput of 10 s that follow a warm-up. */
    static void measure(String name, int keys, Consumer<String> get) throws InterruptedException {
        readsByThread.clear();
        long from = System.currentTimeMillis() + 4000;
        long to = from + 10_000;
        var reads = new AtomicInteger();
        var clients = new ArrayList<Thread>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new Thread(() -> {
                for (long now = 0; now < to; now = System.currentTimeMillis()) {
                    if (now >= from) {
                        reads.incrementAndGet();
                    }
                    get.accept("user:" + ThreadLocalRandom.current().nextInt(keys));
                }
            }));
        }
        clients.forEach(Thread::start);
        for (Thread client : clients) {
            client.join();
        }
        System.out.printf("> %s, %d keys: %.1f reads/s on %d threads %s%n",
                name, keys, reads.get() / 10.0, readsByThread.size(), keys == 1 ? readsByThread : "");
    }

    static class SlowReads implements MapInterceptor {
        public Object interceptGet(Object value) {
            slowRead();
            return null;
        }

        public Object interceptPut(Object oldValue, Object newValue) { return null; }
        public Object interceptRemove(Object value) { return null; }
        public void afterGet(Object value) {}
        public void afterPut(Object value) {}
        public void afterRemove(Object value) {}
    }

    static void hazelcast(int members) throws InterruptedException {
        for (int i = 0; i < members; i++) {
            var config = new Config("member" + i)
                    .setProperty("hazelcast.operation.thread.count", String.valueOf(THREADS))
                    .setProperty("hazelcast.phone.home.enabled", "false");
            config.getNetworkConfig().setPort(PORT + i).getJoin().getTcpIpConfig()
                    .setEnabled(true).addMember(HOST + ":" + PORT);
            Hazelcast.newHazelcastInstance(config);
        }
        var config = new ClientConfig().addNearCacheConfig(new NearCacheConfig("cached"));
        config.getNetworkConfig().addAddress(HOST + ":" + PORT);
        var client = HazelcastClient.newHazelcastClient(config);
        for (String name : List.of("default", "cached")) {
            client.getMap(name).putAll(data);
            client.getMap(name).addInterceptor(new SlowReads());
        }
        System.out.println("> partition " + client.getPartitionService().getPartition("user:0").getPartitionId());
        measure("default", 1, client.getMap("default")::get);
        measure("default", KEYS, client.getMap("default")::get);

        readsByThread.clear();
        for (int i = 0; i < 1000; i++) {
            client.getMap("cached").get("user:0");
        }
        System.out.println("> 1000 reads through a near cache: " + readsByThread);
    }

    static IgniteConfiguration igniteNode(int i) {
        // Ignite prefers a copy on the reader's own host, so each node pretends to have a host of its own.
        var discovery = new TcpDiscoverySpi() {
            @Override
            public void setNodeAttributes(Map<String, Object> attributes, IgniteProductVersion version) {
                var changed = new HashMap<>(attributes);
                changed.put("org.apache.ignite.macs", "host" + i);
                super.setNodeAttributes(changed, version);
            }
        };
        discovery.setLocalPort(PORT + i);
        discovery.setIpFinder(new TcpDiscoveryVmIpFinder().setAddresses(List.of(HOST + ":" + PORT)));
        return new IgniteConfiguration()
                .setIgniteInstanceName("member" + i)
                .setLocalHost(HOST)
                .setWorkDirectory(System.getProperty("user.dir") + "/target/ignite")
                .setDiscoverySpi(discovery)
                .setCommunicationSpi(new TcpCommunicationSpi().setLocalPort(PORT + 100 + i))
                .setClientConnectorConfiguration(new ClientConnectorConfiguration().setPort(PORT + 200 + i))
                .setConnectorConfiguration(null)
                .setStripedPoolSize(THREADS)
                .setIncludeEventTypes(EventType.EVT_CACHE_OBJECT_READ);
    }

    static void ignite(int members) throws InterruptedException {
        System.setProperty("IGNITE_UPDATE_NOTIFIER", "false");
        var addresses = new String[members];
        for (int i = 0; i < members; i++) {
            addresses[i] = HOST + ":" + (PORT + 200 + i);
            Ignition.start(igniteNode(i)).events().localListen(event -> {
                slowRead();
                return true;
            }, EventType.EVT_CACHE_OBJECT_READ);
        }
        var client = Ignition.start(igniteNode(members).setClientMode(true));
        var defaults = client.createCache(new CacheConfiguration<String, String>("default").setBackups(1));
        var primary = client.createCache(
                new CacheConfiguration<String, String>("primary").setBackups(1).setReadFromBackup(false));
        defaults.putAll(data);
        primary.putAll(data);
        System.out.println("> partition " + client.affinity("default").partition("user:0"));
        measure("default", 1, defaults::get);
        measure("readFromBackup=false", 1, primary::get);
        measure("default", KEYS, defaults::get);

        var thin = Ignition.startClient(new ClientConfiguration().setAddresses(addresses));
        measure("thin client", 1, thin.cache("default")::get);
    }
}
