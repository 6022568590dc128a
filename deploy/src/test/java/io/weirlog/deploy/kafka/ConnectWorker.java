package io.weirlog.deploy.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Run;
import io.weirlog.fixture.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;

/// The only worker of a cluster of Kafka Connect in distributed mode. It can be started several times.
final class ConnectWorker {
    /// Sources write in transactions, and sinks read only committed records.
    static final String EXACTLY_ONCE = """
        exactly.once.source.support=enabled
        consumer.isolation.level=read_committed
        offset.flush.interval.ms=1000
        """;

    /// Well below the time that [#awaitSuccess] waits, so that a request without an answer is repeated.
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(20);

    /// Errors, and how far the worker has come.
    static final String LOGGING = """
        appender.out.type=Console
        appender.out.name=out
        appender.out.layout.type=PatternLayout
        appender.out.layout.pattern=%d{HH:mm:ss.SSS} %level %msg%n
        rootLogger=ERROR, out
        logger.start=INFO
        logger.start.name=org.apache.kafka.connect.runtime.Connect
        logger.herder=INFO
        logger.herder.name=org.apache.kafka.connect.runtime.distributed.DistributedHerder
        """;

    private final int port = FreePorts.next();
    private final Path properties;
    private final String classPath;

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
            task.shutdown.graceful.timeout.ms=30000
            """.formatted(nodes.bootstrap(), port, group);
        this.properties = Files.writeString(folder.resolve("worker.properties"), common + settings);
        Files.writeString(folder.resolve("log4j2.properties"), LOGGING);
        this.classPath = folder + File.pathSeparator + Programs.CURRENT;
    }

    /// Returns once the worker has read its topics and joined its group.
    Run start() throws InterruptedException {
        var worker = Programs.java(classPath, "org.apache.kafka.connect.cli.ConnectDistributed", properties.toString());
        // Its port opens long before that, and requests would only slow the start down.
        Programs.started(worker, "Kafka Connect started");
        try {
            awaitSuccess(worker, request("/health").GET());
        } catch (InterruptedException | AssertionError e) {
            worker.close();
            throw e;
        }
        return worker;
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

    /// Makes a connector over the worker's HTTP port.
    void configure(Run worker, String connector, String config) throws InterruptedException {
        awaitSuccess(worker, request("/connectors/" + connector + "/config").PUT(BodyPublishers.ofString(config)));
    }

    /// The task commits its open transaction when it stops.
    void restartSourceTask(Run worker) throws InterruptedException {
        awaitSuccess(worker, request("/connectors/source/tasks/0/restart").POST(BodyPublishers.noBody()));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(ANSWER_TIMEOUT)
                .header("Content-Type", "application/json");
    }

    private static void awaitSuccess(Run worker, HttpRequest.Builder builder) throws InterruptedException {
        var request = builder.build();
        var failures = new LinkedHashSet<String>();
        try (var client = HttpClient.newHttpClient()) {
            await(() -> request + " got only " + failures + "\n" + worker.output(), () -> {
                assertTrue(worker.isAlive(), worker::output);
                try {
                    var response = client.send(request, BodyHandlers.ofString());
                    if (response.statusCode() / 100 == 2) {
                        return true;
                    }
                    failures.add(response.statusCode() + " " + response.body());
                } catch (IOException e) {
                    failures.add(e.toString());
                }
                return false;
            });
        }
    }
}
