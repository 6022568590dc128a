package io.weirlog.deploy.kafka;

import io.weirlog.deploy.Run;
import io.weirlog.fixture.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;

/// One node of Apache Kafka on loopback, in a process of its own.
final class ApacheKafka implements AutoCloseable {
    final String bootstrap;
    final Admin admin;

    private final Run node;

    private ApacheKafka(String bootstrap, Run node) {
        this.bootstrap = bootstrap;
        this.node = node;
        this.admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    /// Returns before the node answers. Clients wait for it.
    static ApacheKafka launch(Path folder) throws IOException, InterruptedException {
        var bootstrap = "127.0.0.1:" + FreePorts.next();
        var properties = """
            process.roles=broker,controller
            node.id=1
            listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
            advertised.listeners=PLAINTEXT://%1$s
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@%2$s
            log.dirs=%3$s
            auto.create.topics.enable=false
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=1
            group.initial.rebalance.delay.ms=0
            # The default would take half of the heap.
            log.cleaner.dedupe.buffer.size=4194304
            # A busy machine must not fence the only broker.
            broker.session.timeout.ms=60000
            """.formatted(bootstrap, "127.0.0.1:" + FreePorts.next(), folder.resolve("kafka"));
        var file = Files.writeString(folder.resolve("kafka.properties"), properties)
                .toString();
        var cluster = "--cluster-id=" + Uuid.randomUuid();
        try (var format = Programs.java(Programs.MIRROR, "kafka.tools.StorageTool", "format", cluster, "-c", file)) {
            format.success();
        }
        return new ApacheKafka(bootstrap, Programs.java(Programs.MIRROR, "kafka.Kafka", file));
    }

    String output() {
        return node.output();
    }

    @Override
    public void close() {
        admin.close();
        node.close();
    }
}
