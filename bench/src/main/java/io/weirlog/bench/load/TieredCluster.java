package io.weirlog.bench.load;

import io.weirlog.bench.cluster.KafkaNodes;
import io.weirlog.bench.cluster.Polling;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.bench.load.Contender.Writing;
import io.weirlog.record.Compression;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Weirlog with an archive or Kafka with tiered storage. Kafka's admin client manages both.
///
/// @param kafka Kafka's clients
/// @param own the clients that come with the brokers
record TieredCluster(KafkaContender kafka, Contender own) implements AutoCloseable {
    static final int RECORD_BYTES = 1024;
    static final long RECORDS_PER_MEBIBYTE = (1 << 20) / RECORD_BYTES;
    static final Writing WRITING = new Writing("all", Compression.NONE, Duration.ofMillis(5), 256 * 1024, true);
    static final Polling POLLING = new Polling(300, 100);

    /// The first node is the only controller.
    static TieredCluster ofWeirlog(Path folder, int count, String heap, Map<String, String> settings) throws Exception {
        var all = new TreeMap<>(Map.of("archive.interval.ms", "2000"));
        all.putAll(settings);
        var roles = IntStream.range(0, count)
                .mapToObj(i -> i == 0 ? "controller,broker" : "broker")
                .toList();
        var nodes = new WeirlogNodes(
                Files.createDirectories(folder), roles, all, new WeirlogNodes.Extras(true, "-Xmx" + heap));
        nodes.startAll();
        return new TieredCluster(
                KafkaContender.withWeirlog(nodes, "page-cache"), new WeirlogContender(nodes, "page-cache"));
    }

    static TieredCluster ofKafka(Path folder, Path store, String heap) throws Exception {
        var settings = KafkaContender.brokerSettings(1);
        settings.put("remote.log.storage.system.enable", "true");
        settings.put(
                "remote.log.storage.manager.class.name",
                "org.apache.kafka.server.log.remote.storage.LocalTieredStorage");
        settings.put("rsm.config.dir", Files.createDirectories(store).toString());
        settings.put("remote.log.metadata.manager.listener.name", "PLAINTEXT");
        settings.put("rlmm.config.remote.log.metadata.topic.replication.factor", "1");
        settings.put("rlmm.config.remote.log.metadata.topic.min.isr", "1");
        settings.put("rlmm.config.remote.log.metadata.topic.num.partitions", "1");
        settings.put("remote.log.manager.task.interval.ms", "500");
        settings.put("log.retention.check.interval.ms", "1000");
        // The default buffer would take half of the heap.
        settings.put("log.cleaner.dedupe.buffer.size", Integer.toString(2 << 20));
        var nodes = new KafkaNodes(Files.createDirectories(folder), 1, settings, heap);
        nodes.startAll();
        var clients = KafkaContender.withKafka(nodes, Map.of());
        return new TieredCluster(clients, clients);
    }

    Workload workload(String topic) {
        return new Workload(own, topic, RECORD_BYTES);
    }

    void configure(String topic, Map<String, String> configs) throws Exception {
        List<AlterConfigOp> changes = configs.entrySet().stream()
                .map(one -> new AlterConfigOp(new ConfigEntry(one.getKey(), one.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        kafka.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes))
                .all()
                .get();
    }

    /// Returns the sum of one offset of each partition.
    long sum(String topic, int partitions, OffsetSpec spec) throws Exception {
        var asked = IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(number -> new TopicPartition(topic, number), _ -> spec));
        return kafka.admin().listOffsets(asked).all().get().values().stream()
                .mapToLong(found -> found.offset())
                .sum();
    }

    double archivedShare(String topic, int partitions) throws Exception {
        long archived = sum(topic, partitions, OffsetSpec.latestTiered()) + partitions;
        return (double) archived / sum(topic, partitions, OffsetSpec.latest());
    }

    /// Creates a topic with at least these records, and waits until only the store has them.
    ///
    /// @return the exact number of records
    long createArchived(String topic, int partitions, long recordsMin) throws Exception {
        kafka.createTopic(topic, partitions, 1);
        workload(topic).produceInTurn(WRITING, recordsMin, partitions);
        configure(
                topic,
                Map.of("remote.storage.enable", "true", "local.retention.bytes", "0", "local.retention.ms", "1"));
        return awaitOnlyArchived(topic, partitions);
    }

    long awaitOnlyArchived(String topic, int partitions) throws Exception {
        long records = sum(topic, partitions, OffsetSpec.latest());
        POLLING.until(
                "only the store has " + topic, () -> sum(topic, partitions, OffsetSpec.earliestLocal()) == records);
        return records;
    }

    @Override
    public void close() {
        own.close();
        if (!own.equals(kafka)) {
            kafka.close();
        }
    }
}
