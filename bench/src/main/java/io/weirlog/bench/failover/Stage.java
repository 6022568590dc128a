package io.weirlog.bench.failover;

import io.weirlog.bench.cluster.KafkaNodes;
import io.weirlog.bench.cluster.Network;
import io.weirlog.bench.cluster.Nodes;
import io.weirlog.bench.cluster.Polling;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Three nodes on their own hosts, with default timers, and the running clients of each library. Each node leads one
/// partition of each topic.
final class Stage implements AutoCloseable {
    static final int NODES = 3;

    private static final Polling HEALING = new Polling(600, 200);
    private static final Duration WARM_UP = Duration.ofSeconds(15);

    final Product product;
    final Network network;
    final Nodes nodes;
    final Operator operator;

    private final String kafkaAddresses;
    private final Map<Library, Waits> waits = new EnumMap<>(Library.class);
    private final List<Program> programs = new ArrayList<>();

    Stage(Product product, Path folder, Network network) throws IOException {
        this.product = product;
        this.network = network;
        nodes = product == Product.KAFKA
                ? new KafkaNodes(folder, NODES)
                : new WeirlogNodes(
                        folder,
                        Collections.nCopies(NODES, "controller,broker"),
                        Map.of(),
                        new WeirlogNodes.Extras(true, Library.FIRST_COMPILER));
        nodes.placeIn(network);
        for (int id = 1; id <= NODES && product == Product.KAFKA; id++) {
            nodes.setEnvironment(id, Map.of("JAVA_TOOL_OPTIONS", Library.FIRST_COMPILER));
        }
        kafkaAddresses = nodes instanceof WeirlogNodes weirlog ? weirlog.kafkaAddresses() : nodes.addresses();
        operator = new Operator(kafkaAddresses);
        product.libraries().forEach(library -> waits.put(library, new Waits(library.receivers())));
    }

    void start() throws Exception {
        nodes.startAll();
        for (var library : product.libraries()) {
            operator.createTopic(library.topic());
            operator.createTopic(library.topic() + Clients.TRANSACTIONS_SUFFIX);
            if (library.isKafka()) {
                operator.shareFromStart(library.topic());
            } else {
                createQueue(library.topic());
            }
        }
        launch("all");
        awaitPassed(System.currentTimeMillis() + WARM_UP.toMillis());
    }

    private void createQueue(String name) {
        try (var client = WeirlogClient.connect(nodes.address(1))) {
            client.queues()
                    .create(
                            name,
                            Map.of(name, 0),
                            QueueSettings.builder().deadTopic("").build());
        }
    }

    /// Starts a program of each library, and waits until they are loaded.
    List<Program> launch(String role) throws Exception {
        var launched = new ArrayList<Program>();
        for (var library : product.libraries()) {
            var addresses = library.isKafka() ? kafkaAddresses : nodes.addresses();
            launched.add(new Program(library, addresses, role, Objects.requireNonNull(waits.get(library))));
            programs.add(launched.getLast());
            launched.getLast().awaitReady();
        }
        return launched;
    }

    /// Makes the writers send often for a second, so that a wait is measured from the start of a fault. That rate
    /// would fill a small machine if it lasted.
    void hurry() throws IOException {
        for (var program : programs.subList(0, waits.size())) {
            program.prompt();
        }
    }

    /// Returns whether no client is still in a wait that began before this time.
    boolean hasPassed(long millis) {
        return waits.values().stream().allMatch(each -> each.hasPassed(millis));
    }

    void awaitPassed(long millis) throws IOException, InterruptedException {
        HEALING.until("all clients make progress", () -> hasPassed(millis));
    }

    /// Waits until all replicas are in sync, the preferred ones lead, and all clients have followed them.
    void awaitWhole() throws IOException, InterruptedException {
        HEALING.until("the cluster is whole", operator::restoreLeaders);
        awaitPassed(System.currentTimeMillis() + Duration.ofSeconds(2).toMillis());
    }

    /// Returns the longest waits since the last call.
    Map<Library, Map<String, Double>> takeWaits() {
        var taken = new EnumMap<Library, Map<String, Double>>(Library.class);
        waits.forEach((library, each) -> taken.put(library, each.take()));
        return taken;
    }

    @Override
    public void close() {
        programs.forEach(Program::close);
        operator.close();
        nodes.close();
    }
}
