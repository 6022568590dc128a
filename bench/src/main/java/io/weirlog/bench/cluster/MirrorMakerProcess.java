package io.weirlog.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Starts MirrorMaker 2 as one process, tuned for throughput. It opens no port.
public final class MirrorMakerProcess {
    /// MirrorMaker puts the source's alias before the name of each copy.
    public static final String PREFIX = "a.";

    private static final String SETTINGS = """
        clusters=a,b
        a->b.enabled=true
        dedicated.mode.enable.internal.rest=false
        b.plugin.discovery=service_load
        b.scheduled.rebalance.max.delay.ms=0
        # The benchmark pauses the process while it writes a backlog.
        b.session.timeout.ms=60000

        replication.factor=1
        offset-syncs.topic.replication.factor=1
        checkpoints.topic.replication.factor=1
        heartbeats.topic.replication.factor=1
        config.storage.replication.factor=1
        offset.storage.replication.factor=1
        offset.storage.partitions=1
        status.storage.replication.factor=1
        status.storage.partitions=1
        offset-syncs.topic.location=target

        emit.heartbeats.enabled=false
        emit.checkpoints.enabled=false
        sync.topic.acls.enabled=false
        offset.lag.max=100000
        a.consumer.isolation.level=read_committed
        a.consumer.max.poll.records=5000
        a.consumer.max.partition.fetch.bytes=4194304
        a.consumer.receive.buffer.bytes=-1
        b.producer.batch.size=262144
        b.producer.linger.ms=5
        b.producer.enable.idempotence=true
        b.producer.max.in.flight.requests.per.connection=5
        b.producer.send.buffer.bytes=-1
        """;

    private MirrorMakerProcess() {}

    /// Returns the folder that `deploy/programs/fetch` fills.
    public static Path jars() {
        return WeirlogNodes.launcher().resolveSibling("deploy/programs/target/mirror");
    }

    /// @param topics a regular expression
    public static NodeProcess start(WeirlogNodes source, WeirlogNodes target, String topics, Path folder)
            throws IOException {
        var own = """
            a.bootstrap.servers=%s
            b.bootstrap.servers=%s
            topics=%s
            tasks.max=%s
            """.formatted(
                        source.kafkaAddresses(),
                        target.kafkaAddresses(),
                        topics,
                        Runtime.getRuntime().availableProcessors());
        var file = Files.writeString(folder.resolve("mirror-maker.properties"), SETTINGS + own);
        var command = List.of(
                NodeProcess.JAVA,
                "-Xms1g",
                "-Xmx1g",
                "-XX:+UseParallelGC",
                "-cp",
                jars() + "/*",
                "org.apache.kafka.connect.mirror.MirrorMaker",
                file.toString());
        return NodeProcess.start(command, Map.of(), folder.resolve("mirror-maker.out"));
    }
}
