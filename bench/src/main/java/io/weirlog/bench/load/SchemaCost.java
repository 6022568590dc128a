package io.weirlog.bench.load;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.Polling;
import io.weirlog.bench.cluster.Ports;
import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.bench.load.Contender.Writing;
import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.record.Compression;
import io.weirlog.v1.SchemaDefinition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Fills the registry of one cluster to each size in turn, and measures it there.
@Command(name = "bench/schemas", description = "Measure the schema registry, and topics that demand schemas.")
public final class SchemaCost extends Benchmark {
    private static final int NODES = 3;
    private static final int PARTITIONS = 6;
    private static final int REGISTRARS = 32;
    private static final int WARM_UP_ROUNDS = 3;
    private static final double MIB = 1 << 20;
    private static final String REGISTRY = "__schemas";
    private static final String HEAP = "coordinator's live heap, MiB";
    private static final String FAILOVER = "until registrations resume, ms";
    private static final String FREE = "without the config";
    private static final String DEMANDING = "value.schema.required";
    private static final Polling RECOVERY = new Polling(120, 20);
    private static final Writing WRITING = new Writing("all", Compression.NONE, Duration.ofMillis(5), 256 << 10, true);

    @Option(
            names = "--schemas",
            split = ",",
            defaultValue = "10000,100000",
            description = "The sizes of the registry, ascending; default ${DEFAULT-VALUE}.",
            paramLabel = "COUNT")
    private List<Integer> sizes = List.of();

    @Option(names = "--rounds", defaultValue = "9", description = "Of lookups and appends; default ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--lookups", defaultValue = "1000", description = "In a round; default ${DEFAULT-VALUE}.")
    private int requests;

    @Option(names = "--failovers", defaultValue = "2", description = "At each size; default ${DEFAULT-VALUE}.")
    private int failovers;

    @Option(names = "--record-bytes", defaultValue = "100", description = "Default ${DEFAULT-VALUE}.")
    private int recordBytes;

    @Option(names = "--records", defaultValue = "500000", description = "In a turn; default ${DEFAULT-VALUE}.")
    private long records;

    private final Figures lookups =
            Figures.comparedByRounds(List.of(SchemaLookups.PROBE, SchemaLookups.LOOKUP), SchemaLookups.PROBE);
    private final Figures appends = Figures.comparedByRounds(List.of(FREE, DEMANDING), FREE);
    private final Goals lookupGoals = new Goals();
    /// The ports for HTTP, and then those of the registry.
    private List<Integer> ports = List.of();

    private int registered;
    private int topics;

    public static void main(String[] arguments) {
        System.exit(new SchemaCost().execute(arguments));
    }

    /// After a failure it prints the figures so far.
    @Override
    protected void run() throws Exception {
        var growth = new Figures(sizes.stream().map(SchemaCost::column).toList(), column(sizes.getFirst()));
        var growthGoals = new Goals();
        for (int size : sizes.subList(1, sizes.size())) {
            double factor = (double) size / sizes.getFirst();
            growthGoals.atMost(factor, HEAP, column(size)).atMost(factor, FAILOVER, column(size));
        }
        ports = Ports.free(2 * NODES);
        var roles = Collections.nCopies(NODES, "controller,broker");
        try (var folder = TemporaryDirectory.create();
                var nodes = new WeirlogNodes(folder.path(), roles, Map.of("schemas.max.bytes", "512MiB"))) {
            for (int id = 1; id <= NODES; id++) {
                nodes.configure(id, "http.port", Integer.toString(ports.get(id - 1)));
                nodes.configure(id, "schemas.port", Integer.toString(ports.get(NODES + id - 1)));
            }
            nodes.startAll();
            try (var cluster = new WeirlogContender(nodes, "page-cache")) {
                register(cluster.client(), "first");
                for (int size : sizes) {
                    measureSize(cluster, size, growth);
                }
            }
        } finally {
            QueueLoad.print("Lookups at a broker that does not coordinate", lookups, lookupGoals);
            QueueLoad.print("The registry's growth", growth, growthGoals);
            QueueLoad.print(
                    "Uncompressed appends of " + recordBytes + " B, one replica, page-cache",
                    appends,
                    new Goals().atLeast(0.8, "records/s", DEMANDING));
        }
    }

    private static String column(int size) {
        return size + " schemas";
    }

    private void measureSize(WeirlogContender cluster, int size, Figures growth) throws Exception {
        System.err.printf("%s: registering%n", column(size));
        long beganNanos = System.nanoTime();
        var ids = fill(cluster, size);
        growth.add("registrations/s while filling", column(size), ids.size() * 1e9 / (System.nanoTime() - beganNanos));
        measureHeap(cluster, size, growth);
        System.err.printf("%s: lookups%n", column(size));
        measureLookups(coordinator(cluster) % NODES + 1, ids, size);
        boolean isLast = size == sizes.getLast();
        if (isLast) {
            System.err.printf("%s: appends%n", column(size));
            measureAppends(cluster);
        }
        for (int failover = 1; failover <= failovers; failover++) {
            System.err.printf("%s: failover %d of %d%n", column(size), failover, failovers);
            int killed = measureFailover(cluster, size, growth);
            if (!isLast || failover < failovers) {
                cluster.nodes().start(killed);
                RECOVERY.until("the registry's replicas are in sync", () -> cluster.isInSync(REGISTRY));
            }
        }
    }

    /// Each subject gets a schema of its own, and its id is returned.
    private static int register(WeirlogClient client, String subject) {
        var text = ("{'type':'record','name':'Order','namespace':'shop.n_%s','fields':[{'name':'id','type':'long'},"
                        + "{'name':'customer','type':'string'},{'name':'note','type':['null','string'],'default':null}]}")
                .formatted(subject.replace('-', '_'));
        var schema = SchemaDefinition.newBuilder().setText(text.replace('\'', '"'));
        return client.schemas().register(subject, schema.build()).getId();
    }

    private static int coordinator(WeirlogContender cluster) throws Exception {
        var leader = new int[1];
        RECOVERY.until("the registry has a leader", () -> {
            leader[0] = cluster.leader(REGISTRY, 0).orElse(0);
            return leader[0] > 0;
        });
        return leader[0];
    }

    private static WeirlogClient clientOf(WeirlogContender cluster, int node) {
        return WeirlogClient.builder()
                .bootstrap(cluster.nodes().address(node))
                .bootstrapOnly(true)
                .build();
    }

    /// Returns the new ids.
    private List<Integer> fill(WeirlogContender cluster, int size) throws Exception {
        var ids = new ArrayList<Integer>();
        try (var client = clientOf(cluster, coordinator(cluster));
                var threads = Executors.newFixedThreadPool(REGISTRARS)) {
            var calls = IntStream.range(registered, size)
                    .<Callable<Integer>>mapToObj(number -> () -> register(client, "orders-" + number + "-value"));
            for (var id : threads.invokeAll(calls.toList())) {
                ids.add(id.get());
            }
        }
        registered = size;
        return ids;
    }

    private void measureHeap(WeirlogContender cluster, int size, Figures growth) throws Exception {
        int coordinator = coordinator(cluster);
        long bytes = cluster.nodes().process(coordinator).liveHeapBytes();
        long followerBytes = cluster.nodes().process(coordinator % NODES + 1).liveHeapBytes();
        growth.add(HEAP, column(size), bytes / MIB);
        growth.add("the same beyond a follower's, B/schema", column(size), (double) (bytes - followerBytes) / size);
    }

    private void measureLookups(int node, List<Integer> ids, int size) throws Exception {
        var broker = new SchemaLookups(ports.get(node - 1), ports.get(NODES + node - 1), ids);
        var cached = column(size) + ", cached: p50, µs";
        var warmUp = new Figures(List.of(), "");
        for (int round = -2 * WARM_UP_ROUNDS; round < rounds; round++) {
            broker.addCached(cached, requests, round < 0 ? warmUp : lookups);
            broker.addFirst(column(size) + ", first time: p50, µs", round < 0 ? warmUp : lookups);
        }
        lookupGoals.atMost(2, cached, SchemaLookups.LOOKUP);
    }

    private void measureAppends(WeirlogContender cluster) throws Exception {
        for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
            for (var name : round % 2 == 0 ? List.of(FREE, DEMANDING) : List.of(DEMANDING, FREE)) {
                var measured = append(cluster, name.equals(DEMANDING));
                if (round >= 0) {
                    appends.add("records/s", name, measured.recordsPerSecond());
                    appends.add("CPU µs/record, all nodes", name, measured.nodesCpuSecondsPerMillion());
                }
            }
        }
    }

    /// Both kinds of topic get the same records. With one replica and no syncs the check weighs most.
    private Measured append(WeirlogContender cluster, boolean demands) throws Exception {
        var topic = "appends-" + ++topics;
        var configs = Map.of("durability", "page-cache", DEMANDING, Boolean.toString(demands));
        cluster.client().admin().createTopic(new NewTopic(topic, PARTITIONS, 1, configs));
        var prefix = ByteBuffer.allocate(5).putInt(1, register(cluster.client(), topic + "-value"));
        var measured = new Workload(cluster, topic, recordBytes)
                .beginningWith(prefix.array())
                .produce(WRITING, records);
        cluster.deleteTopic(topic);
        cluster.nodes().awaitGone(topic);
        return measured;
    }

    /// Returns the node that it has killed.
    private int measureFailover(WeirlogContender cluster, int size, Figures growth) throws Exception {
        var subject = "failover-" + ++topics;
        int killed = coordinator(cluster);
        try (var client = clientOf(cluster, killed % NODES + 1)) {
            register(client, subject + "-before");
            long beganNanos = System.nanoTime();
            cluster.nodes().process(killed).crash();
            RECOVERY.until("a registration succeeds", () -> {
                try {
                    register(client, subject + "-after");
                    return true;
                } catch (WeirlogException e) {
                    System.err.println(e.getMessage());
                    return false;
                }
            });
            growth.add(FAILOVER, column(size), (System.nanoTime() - beganNanos) / 1e6);
        }
        return killed;
    }
}
