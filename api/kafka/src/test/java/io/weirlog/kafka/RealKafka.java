package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;

import io.weirlog.fixture.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import javax.management.JMException;
import javax.management.ObjectName;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.utils.Time;

/// Nodes of Apache Kafka in this process, on loopback. Their ids begin at 1, and the first is the only controller.
final class RealKafka implements AutoCloseable {
    private final List<Integer> ports;
    private final List<Integer> saslPorts;
    private final int controllerPort = FreePorts.next();
    private final List<Properties> settings = new ArrayList<>();
    private final NavigableMap<Integer, KafkaRaftServer> running = new TreeMap<>();

    RealKafka(Path folder, int size) throws IOException {
        ports = FreePorts.next(size);
        saslPorts = FreePorts.next(size);
        Files.createDirectories(folder);
        try {
            for (int id = 1; id <= size; id++) {
                var text = settings(folder.resolve("data-" + id), id) + (size > 1 ? clusterSettings(id) : "");
                var file = Files.writeString(folder.resolve("server-" + id + ".properties"), text);
                settings.add(new Properties());
                settings.getLast().load(new StringReader(text));
                StorageTool.execute(
                        new String[] {"format", "-t", "d2VpcmxvZy1iZW5jaC0xMg", "-c", file.toString()},
                        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
                start(id);
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /// These lines replace earlier ones. Each node has a rack, and leaders move only when they must.
    private String clusterSettings(int id) {
        return """
            broker.rack=rack-%1$d
            replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector
            auto.leader.rebalance.enable=false
            broker.heartbeat.interval.ms=250
            offsets.topic.replication.factor=%2$d
            offsets.topic.num.partitions=%2$d
            transaction.state.log.replication.factor=%2$d
            transaction.state.log.num.partitions=%2$d
            """.formatted(id, ports.size());
    }

    /// Kafka's defaults apply, except for one replica, fewer internal partitions, no delays, and SASL and rules.
    private String settings(Path data, int id) {
        var login = "org.apache.kafka.common.security.scram.ScramLoginModule required;";
        var listeners =
                "PLAINTEXT://127.0.0.1:%d,SASL_PLAINTEXT://127.0.0.1:%d".formatted(port(id, false), port(id, true))
                        + (id == 1 ? ",CONTROLLER://127.0.0.1:" + controllerPort : "");
        return """
            process.roles=%6$s
            node.id=%2$d
            log.dirs=%1$s
            listeners=%3$s
            controller.quorum.voters=1@127.0.0.1:%4$d
            controller.listener.names=CONTROLLER
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
            sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512
            listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=%5$s
            listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config=%5$s
            connection.failed.authentication.delay.ms=0
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS
            auto.create.topics.enable=false
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=2
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=2
            transaction.abort.timed.out.transaction.cleanup.interval.ms=500
            group.initial.rebalance.delay.ms=0
            group.consumer.assignment.interval.ms=0
            group.consumer.assignor.offload.enable=false
            group.coordinator.append.linger.ms=0
            group.share.assignment.interval.ms=0
            group.share.assignor.offload.enable=false
            share.coordinator.append.linger.ms=0
            share.coordinator.state.topic.replication.factor=1
            share.coordinator.state.topic.min.isr=1
            share.coordinator.state.topic.num.partitions=2
            controller.quorum.append.linger.ms=0
            log.cleaner.backoff.ms=200
            log.cleaner.dedupe.buffer.size=2097152
            """.formatted(data, id, listeners, controllerPort, login, id == 1 ? "broker,controller" : "broker");
    }

    void start(int id) {
        var server = new KafkaRaftServer(KafkaConfig.fromProps(settings.get(id - 1), false), Time.SYSTEM);
        server.startup();
        running.put(id, server);
    }

    void stop(int id) {
        var server = Objects.requireNonNull(running.remove(id));
        server.shutdown();
        server.awaitShutdown();
    }

    int port(int id, boolean logsIn) {
        return (logsIn ? saslPorts : ports).get(id - 1);
    }

    /// Waits until a single broker has applied all metadata committed so far. The controller answers before that.
    /// Several brokers overwrite each other's metrics, so their scripts wait by themselves.
    void awaitMetadata() {
        if (ports.size() > 1) {
            return;
        }
        long committed = gauge("raft-metrics", "high-watermark");
        await(
                "Kafka's broker applies the metadata",
                () -> gauge("broker-metadata-metrics", "last-applied-record-offset") >= committed - 1);
    }

    private static long gauge(String type, String name) {
        try {
            var bean = new ObjectName("kafka.server:type=" + type);
            return ((Number) ManagementFactory.getPlatformMBeanServer().getAttribute(bean, name)).longValue();
        } catch (JMException e) {
            throw new UncheckedIOException(new IOException("Kafka has no metric " + name, e));
        }
    }

    /// The controller stops last, because the brokers wait for its permission.
    @Override
    public void close() {
        List.copyOf(running.descendingKeySet()).forEach(this::stop);
    }
}
