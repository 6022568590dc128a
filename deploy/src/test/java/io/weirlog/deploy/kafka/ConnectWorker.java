package io.weirlog.deploy.kafka;

import io.weirlog.deploy.Run;
import io.weirlog.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// The only worker of a cluster of Kafka Connect in distributed mode. It can be started several times.
final class ConnectWorker {
    /// Sources write in transactions, and sinks read only committed records.
    static final String EXACTLY_ONCE = """
        exactly.once.source.support=enabled
        consumer.isolation.level=read_committed
        offset.flush.interval.ms=1000
        """;

    private final int port = FreePorts.next();
    private final Path properties;

    /// @param group the name of the workers' group, with which the names of their topics begin
    /// @param settings more lines for the worker's properties
    ConnectWorker(KafkaNodes nodes, Path folder, String group, String settings) throws IOException {
        var common = """
            bootstrap.servers=%1$s
            listeners=http://127.0.0.1:%2$d
            group.id=%3$s
            session.timeout.ms=6000
            heartbeat.interval.ms=1000
            scheduled.rebalance.max.delay.ms=0
            key.converter=org.apache.kafka.connect.storage.StringConverter
            value.converter=org.apache.kafka.connect.storage.StringConverter
            config.storage.topic=%3$s-configs
            offset.storage.topic=%3$s-offsets
            offset.storage.partitions=3
            status.storage.topic=%3$s-status
            status.storage.partitions=3
            plugin.discovery=service_load
            """.formatted(nodes.bootstrap(), port, group);
        this.properties = Files.writeString(folder.resolve("worker.properties"), common + settings);
    }

    Run start() {
        return Programs.java(
                Programs.CURRENT, "org.apache.kafka.connect.cli.ConnectDistributed", properties.toString());
    }

    /// Makes the connector `source`, which writes the lines of a file to all partitions in turn. Each of its
    /// transactions stays open for a while. It needs [#EXACTLY_ONCE].
    void configureExactSource(Run worker, Path file, String topic) throws InterruptedException {
        configure(worker, "source", """
            {"connector.class": "FileStreamSource", "tasks.max": "1", "file": "%s", "topic": "%s",
             "exactly.once.support": "required", "transaction.boundary": "interval",
             "producer.override.partitioner.class": "org.apache.kafka.clients.producer.RoundRobinPartitioner"}\
            """.formatted(file, topic));
    }

    /// Makes the connector `sink`, which reads in the group `connect-sink` and appends the values to a file.
    void configureSink(Run worker, String topic, Path file) throws InterruptedException {
        configure(worker, "sink", """
            {"connector.class": "FileStreamSink", "tasks.max": "1", "file": "%s", "topics": "%s"}\
            """.formatted(file, topic));
    }

    /// Makes a connector over the worker's HTTP port, once it is there.
    void configure(Run worker, String connector, String config) throws InterruptedException {
        var uri = URI.create("http://127.0.0.1:" + port + "/connectors/" + connector + "/config");
        var request = HttpRequest.newBuilder(uri)
                .timeout(Duration.ofSeconds(60))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(config))
                .build();
        try (var client = HttpClient.newHttpClient()) {
            Programs.awaitWhileAlive(worker, () -> {
                try {
                    return client.send(request, BodyHandlers.ofString()).statusCode() / 100 == 2;
                } catch (IOException e) {
                    return false;
                }
            });
        }
    }
}
