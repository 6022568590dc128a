package io.weirlog.bench.failover;

import io.weirlog.bench.cluster.ClusterFolder;
import io.weirlog.bench.cluster.KafkaNodes;
import io.weirlog.bench.cluster.Network;
import io.weirlog.bench.cluster.Nodes;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.client.QueueSettings;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/// Three or six nodes in three racks, and the running clients of some libraries. The nodes have hosts of their own,
/// default timers, TLS and logins. The first three are the controllers. Each rack leads one partition of each topic.
final class Stage implements AutoCloseable {
    static final int RACKS = 3;

    /// This time covers two sessions of a Kafka consumer, and Weirlog's longest demotion.
    private static final Duration HEALING_MAX = Duration.ofMinutes(2);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);
    private static final Duration SETTLING = Duration.ofSeconds(1);
    private static final int LOG_LINES = 20;
    private static final Duration WARM_UP = Duration.ofSeconds(15);

    final Product product;
    final Network network;
    final Nodes nodes;
    final Operator operator;
    final ClusterFolder cluster;
    final String kafkaAddresses;
    final Verdicts verdicts = new Verdicts();

    private final Observer observer;
    private final List<Library> libraries;
    private final Map<Library, Waits> waits = new EnumMap<>(Library.class);
    /// The programs that run all kinds of clients come first.
    private final List<Program> programs = new ArrayList<>();

    Stage(Product product, List<Library> libraries, int count, Path folder, Network network)
            throws IOException, InterruptedException {
        this.product = product;
        this.libraries = libraries;
        this.network = network;
        var roles = IntStream.rangeClosed(1, count)
                .mapToObj(id -> id <= RACKS ? "controller,broker" : "broker")
                .toList();
        nodes = product == Product.KAFKA
                ? new KafkaNodes(folder, count).withControllers(RACKS)
                : new WeirlogNodes(folder, roles, Map.of(), new WeirlogNodes.Extras(true, Library.FIRST_COMPILER));
        nodes.placeIn(network);
        cluster = ClusterFolder.init(folder.resolve("cluster"), network, count);
        nodes.secureWith(cluster);
        for (int id = 1; id <= count && product == Product.KAFKA; id++) {
            nodes.setEnvironment(id, Map.of("JAVA_TOOL_OPTIONS", Library.FIRST_COMPILER));
        }
        kafkaAddresses = nodes instanceof WeirlogNodes weirlog ? weirlog.kafkaAddresses() : nodes.addresses();
        operator = new Operator(kafkaAddresses, cluster);
        observer = new Observer(verdicts, cluster);
        libraries.forEach(library -> waits.put(library, new Waits(library.receivers())));
    }

    List<Integer> ids() {
        return IntStream.rangeClosed(1, nodes.count()).boxed().toList();
    }

    void start() throws Exception {
        nodes.startAll();
        if (product == Product.WEIRLOG) {
            observer.watchWeirlog(nodes.addresses());
        } else {
            observer.watchKafka(operator, nodes.count());
        }
        operator.createTopic(Loads.LARGE_TOPIC, true);
        for (var library : libraries) {
            boolean isEven = libraries.indexOf(library) % 2 == 0;
            operator.createTopic(library.topic(), isEven);
            operator.createTopic(library.topic() + Clients.TRANSACTIONS_SUFFIX, !isEven);
            if (library.isKafka()) {
                operator.shareFromStart(library.topic());
            } else {
                createQueue(library.topic());
            }
        }
        launch("all");
        awaitPassed(System.currentTimeMillis() + WARM_UP.toMillis());
        awaitWhole();
        takeWaits();
        if (verdicts.brokersHeard() < nodes.count()) {
            throw new IOException("some brokers do not tell whom they have demoted or fenced");
        }
    }

    private void createQueue(String name) throws IOException {
        try (var client =
                cluster.client(nodes.addresses()).requestTimeout(HEALING_MAX).build()) {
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
        for (var library : libraries) {
            var addresses = library.isKafka() ? kafkaAddresses : nodes.addresses();
            launched.add(new Program(library, addresses, cluster, role, Objects.requireNonNull(waits.get(library))));
            programs.add(launched.getLast());
        }
        for (var program : launched) {
            program.awaitReady();
        }
        return launched;
    }

    /// Makes the writers send often for a second, so that a wait is measured from the start of a fault. That rate
    /// would fill a small machine if it lasted.
    void hurry() throws IOException {
        for (var library : libraries) {
            hurry(library);
        }
    }

    void hurry(Library library) throws IOException {
        programs.get(libraries.indexOf(library)).prompt();
    }

    /// Returns whether all clients have ended their waits from before this time, and succeeded with later records.
    boolean hasPassed(long millis) {
        return behind(millis).isEmpty();
    }

    /// Returns when the last long wait has ended.
    long troubledMillis() {
        return waits.values().stream().mapToLong(Waits::troubledMillis).max().orElse(0);
    }

    /// Marks the clients that are still in a wait from before this time: they have waited for the whole fault.
    void giveUpOn(long millis) {
        waits.values().forEach(each -> each.giveUpOn(millis));
    }

    private Optional<String> behind(long millis) {
        var behind = new ArrayList<String>();
        waits.forEach((library, each) -> each.behind(millis).forEach(kind -> behind.add(library + " " + kind)));
        return behind.isEmpty() ? Optional.empty() : Optional.of("these clients still wait: " + behind);
    }

    void awaitPassed(long millis) throws Exception {
        awaitEndOf(() -> behind(millis));
    }

    /// Waits until all replicas are in sync, the preferred ones lead, and all clients have followed them.
    void awaitWhole() throws Exception {
        awaitEndOf(this::restoreLeaders);
        awaitPassed(System.currentTimeMillis() + SETTLING.toMillis());
    }

    private Optional<String> restoreLeaders() throws IOException, InterruptedException {
        for (int id = 1; id <= nodes.count(); id++) {
            if (!nodes.process(id).isAlive()) {
                throw new IOException("node " + id + " has ended");
            }
        }
        var outOfSync = operator.outOfSync();
        if (outOfSync.isPresent()) {
            return outOfSync;
        }
        var ledByAnother = operator.ledByAnother();
        if (ledByAnother.isPresent()) {
            hurry();
            operator.electPreferred();
        }
        return ledByAnother;
    }

    private void awaitEndOf(Callable<Optional<String>> obstacle) throws Exception {
        long deadline = System.nanoTime() + HEALING_MAX.toNanos();
        for (var found = obstacle.call(); found.isPresent(); found = obstacle.call()) {
            for (var program : programs.subList(0, waits.size())) {
                if (!program.isAlive()) {
                    throw new IOException("the program of " + program.library() + " has ended");
                }
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("after " + HEALING_MAX.toSeconds() + " s, " + found.get());
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }

    /// Returns the longest of the waits that have ended since the last call.
    Map<Library, Map<String, Double>> takeWaits() {
        return takeWaits(Long.MAX_VALUE);
    }

    /// Leaves the waits that began at this time or later to the next call.
    Map<Library, Map<String, Double>> takeWaits(long millis) {
        var taken = new EnumMap<Library, Map<String, Double>>(Library.class);
        waits.forEach((library, each) -> taken.put(library, each.take(millis)));
        return taken;
    }

    /// Prints the end of each node's log, because the folder is deleted later.
    void printLogs(PrintStream out) throws IOException {
        for (int id = 1; id <= nodes.count(); id++) {
            var lines = nodes.process(id).output().lines().toList();
            for (var line : lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size())) {
                out.println("node " + id + ": " + line);
            }
        }
    }

    @Override
    public void close() throws IOException {
        programs.forEach(Program::close);
        observer.close();
        nodes.close();
        operator.close();
    }
}
