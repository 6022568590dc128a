package io.weirlog.bench.load;

import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.bench.cluster.WeirlogNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;

/// Clusters that are up at the same time and take turns: what disturbs the machine for a while meets all of them.
final class Contenders implements AutoCloseable {
    static final String KAFKA = "kafka";
    static final String FSYNC = "weirlog fsync";
    static final String PAGE_CACHE = "weirlog page-cache";
    /// Kafka's own clients with Weirlog's brokers.
    static final String KAFKA_PORT = "kafka port page-cache";

    static final String KAFKA_PORT_FSYNC = "kafka port fsync";
    /// Both with 10,000 rules, a login, and the class `page-cache`.
    static final String AUTH_OFF = "weirlog auth off";

    static final String AUTH_ON = "weirlog auth on";

    private final TemporaryDirectory folder;
    private final SequencedMap<String, Contender> started = new LinkedHashMap<>();

    interface Step {
        void of(String name, Contender contender) throws Exception;
    }

    private Contenders(TemporaryDirectory folder) {
        this.folder = folder;
    }

    /// @param directory where the nodes' data go; empty: a temporary folder
    static Contenders start(List<String> names, int nodes, Optional<Path> directory) throws Exception {
        return start(names, name -> name, nodes, directory);
    }

    /// Single nodes of one kind, under names of the caller's.
    static Contenders startAlike(List<String> names, String kind) throws Exception {
        return start(names, _ -> kind, 1, Optional.empty());
    }

    private static Contenders start(
            List<String> names, UnaryOperator<String> kindOf, int nodes, Optional<Path> directory) throws Exception {
        var contenders = new Contenders(TemporaryDirectory.in(directory));
        try {
            for (var name : names) {
                var folder =
                        Files.createDirectory(contenders.folder.path().resolve("cluster-" + contenders.started.size()));
                contenders.started.put(name, start(kindOf.apply(name), folder, nodes));
            }
            return contenders;
        } catch (Exception e) {
            contenders.close();
            throw e;
        }
    }

    /// One cluster of Weirlog, with both kinds of clients and both classes of durability, and one of Kafka.
    static Contenders startTwoClusters(int nodes) throws Exception {
        var contenders = new Contenders(TemporaryDirectory.create());
        try {
            var folder = Files.createDirectory(contenders.folder.path().resolve("weirlog"));
            var weirlog = WeirlogNodes.started(folder, nodes, Map.of(), new WeirlogNodes.Extras(true, ""));
            contenders.started.put(FSYNC, new WeirlogContender(weirlog, "fsync"));
            contenders.started.put(PAGE_CACHE, new WeirlogContender(weirlog, "page-cache"));
            // In the middle, so that its turn is next to those that have its guarantee.
            contenders.started.put(
                    KAFKA,
                    start(KAFKA, Files.createDirectory(contenders.folder.path().resolve(KAFKA)), nodes));
            contenders.started.put(KAFKA_PORT, KafkaContender.withWeirlog(weirlog, "page-cache"));
            contenders.started.put(KAFKA_PORT_FSYNC, KafkaContender.withWeirlog(weirlog, "fsync"));
            return contenders;
        } catch (Exception e) {
            contenders.close();
            throw e;
        }
    }

    List<String> names() {
        return List.copyOf(started.keySet());
    }

    /// @param name and behind it options of Weirlog's JVMs, `weirlog fsync -XX:+UseZGC`, or settings of Kafka's
    ///     brokers, `kafka -Dnum.io.threads=2`
    static Contender start(String name, Path folder, int nodes) throws Exception {
        var options = name.indexOf(" -");
        var javaOptions = options < 0 ? "" : name.substring(options + 1);
        return switch (options < 0 ? name : name.substring(0, options)) {
            case FSYNC -> new WeirlogContender(folder, nodes, "fsync", javaOptions);
            case PAGE_CACHE -> new WeirlogContender(folder, nodes, "page-cache", javaOptions);
            case "weirlog tls" -> WeirlogContender.overTls(folder, nodes, "page-cache", javaOptions);
            case AUTH_OFF -> WeirlogContender.withRights(folder, nodes, "off", javaOptions);
            case AUTH_ON -> WeirlogContender.withRights(folder, nodes, "on", javaOptions);
            case KAFKA_PORT_FSYNC -> KafkaContender.withWeirlog(folder, nodes, "fsync", javaOptions);
            case KAFKA_PORT -> KafkaContender.withWeirlog(folder, nodes, "page-cache", javaOptions);
            case KAFKA -> KafkaContender.withKafka(folder, nodes, javaOptions);
            default ->
                throw new IllegalArgumentException(
                        "--only takes some of weirlog fsync, weirlog page-cache, weirlog tls, weirlog auth off, "
                                + "weirlog auth on, kafka port fsync, kafka port page-cache, kafka");
        };
    }

    /// One after the other, each in the order in which they were named.
    void each(String what, Step step) throws Exception {
        for (var one : started.entrySet()) {
            System.err.printf("%s: %s%n", what, one.getKey());
            step.of(one.getKey(), one.getValue());
        }
    }

    /// Measures one thing round after round. The machine's speed changes within seconds: the shorter the step,
    /// the more alike it is for all contenders of a round.
    void inRounds(String what, int rounds, Step step) throws Exception {
        for (var round = 1; round <= rounds; round++) {
            System.err.printf("%s: round %d of %d%n", what, round, rounds);
            inTurn(round, step);
        }
    }

    /// In the one order in even turns and in the other in odd ones, so that none is always the first, or the last.
    void inTurn(int turn, Step step) throws Exception {
        for (var one : (turn % 2 == 0 ? started : started.reversed()).entrySet()) {
            step.of(one.getKey(), one.getValue());
        }
    }

    @Override
    public void close() throws IOException {
        started.values().forEach(Contender::close);
        folder.close();
    }
}
