package io.weirlog.bench.failover;

import io.weirlog.bench.cluster.NodeProcess;
import java.util.List;
import java.util.Locale;

/// The libraries whose waits are measured. All have their defaults, except as their names say.
enum Library {
    JAVA("Java"),
    PYTHON("Python"),
    NODE("Node"),
    KAFKA("Kafka's client"),
    KAFKA_2_S("the same, with `request.timeout.ms=2000`");

    /// The second compiler would keep a small machine's processors full for minutes.
    static final String FIRST_COMPILER = "-XX:TieredStopAtLevel=1";

    private final String label;

    Library(String label) {
        this.label = label;
    }

    String label() {
        return label;
    }

    /// Returns the name of its topic, its group and its queue.
    String topic() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean isKafka() {
        return this == KAFKA || this == KAFKA_2_S;
    }

    /// Returns the kinds of its clients that receive each record.
    List<String> receivers() {
        return isKafka() ? List.of("reader", "classic", "group", "worker") : List.of("reader", "group", "worker");
    }

    /// Returns the command of its [Program], to be run in the repository's root.
    List<String> command() {
        var options = List.of("-Xmx128m", "-XX:+UseSerialGC", FIRST_COMPILER);
        return switch (this) {
            case JAVA -> NodeProcess.java(options, JavaClients.class);
            case PYTHON -> List.of("env", "PYTHONPATH=api/python/src", "/usr/bin/python3", "bench/programs/outages.py");
            case NODE -> List.of("node", "api/node/bench/outages.mjs");
            case KAFKA -> NodeProcess.java(options, KafkaClients.class, "30000");
            case KAFKA_2_S -> NodeProcess.java(options, KafkaClients.class, "2000");
        };
    }
}
