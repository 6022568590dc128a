package io.weirlog.bench.load;

import io.weirlog.bench.cluster.KafkaNodes;
import io.weirlog.bench.cluster.Nodes;
import io.weirlog.bench.cluster.Polling;
import io.weirlog.bench.cluster.WeirlogNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Kafka's own clients, with its own brokers or Weirlog's.
final class KafkaContender implements Contender {
    private static final long ANSWER_SECONDS_MAX = 120;
    private static final Pattern SETTING = Pattern.compile("-D([^=\\s]+)=(\\S+)");

    private final Nodes nodes;
    private final Map<String, String> topicConfigs;
    private final Map<String, Object> config;
    private final Admin admin;

    KafkaContender(Nodes nodes, Map<String, Object> config, Map<String, String> topicConfigs) {
        this.nodes = nodes;
        this.topicConfigs = topicConfigs;
        this.config = config;
        admin = Admin.create(config);
    }

    /// Returns nodes that are yet to start. They have Kafka's defaults, except that groups and transactions work
    /// with fewer than three nodes, deleted topics are removed immediately, and the kernel sizes socket buffers,
    /// as it does for Weirlog.
    ///
    /// @param more settings of the brokers, each as `-Dkey=value`, separated by spaces
    static KafkaNodes newKafka(Path folder, int count, boolean tls, String more)
            throws IOException, InterruptedException {
        var settings = brokerSettings(count);
        settings.putAll(tls ? KafkaNodes.tls(folder.resolve("tls")) : Map.of());
        settings.putAll(settingsIn(more));
        return new KafkaNodes(folder, count, settings);
    }

    static Map<String, String> settingsIn(String options) {
        return SETTING.matcher(options)
                .results()
                .collect(Collectors.toMap(one -> one.group(1), one -> one.group(2), (_, last) -> last));
    }

    static Map<String, String> brokerSettings(int count) {
        var settings = new TreeMap<String, String>();
        settings.put("socket.send.buffer.bytes", "-1");
        settings.put("socket.receive.buffer.bytes", "-1");
        settings.put("replica.socket.receive.buffer.bytes", "-1");
        settings.put("log.segment.delete.delay.ms", "100");
        settings.put("log.initial.task.delay.ms", "100");
        settings.put("offsets.topic.replication.factor", Integer.toString(Math.min(count, 3)));
        settings.put("transaction.state.log.replication.factor", Integer.toString(Math.min(count, 3)));
        settings.put("transaction.state.log.min.isr", Integer.toString(Contender.minInSync(count)));
        // Otherwise a new member of a share group waits a heartbeat for its partitions.
        settings.put("group.share.assignment.interval.ms", "0");
        settings.put("group.share.assignor.offload.enable", "false");
        return settings;
    }

    static KafkaContender withKafka(KafkaNodes nodes, Map<String, String> topicConfigs) {
        return new KafkaContender(nodes, nodes.kafkaClientConfig(), topicConfigs);
    }

    /// The clients get batches of 1,000 KiB, and the kernel sizes their socket buffers.
    ///
    /// @param more further settings of the clients
    static KafkaContender tuned(KafkaNodes nodes, Map<String, String> topicConfigs, Map<String, String> more) {
        var config = new TreeMap<>(nodes.kafkaClientConfig());
        config.putAll(Map.of("batch.size", 1_000 << 10, "send.buffer.bytes", -1, "receive.buffer.bytes", -1));
        config.putAll(more);
        return new KafkaContender(nodes, config, topicConfigs);
    }

    /// Connects Kafka's clients to running Weirlog nodes. Closing the contender stops the nodes.
    static KafkaContender withWeirlog(WeirlogNodes nodes, String durability) {
        return withWeirlog(nodes, Map.of("durability", durability));
    }

    static KafkaContender withWeirlog(WeirlogNodes nodes, Map<String, String> topicConfigs) {
        return new KafkaContender(nodes, nodes.kafkaClientConfig(), topicConfigs);
    }

    Admin admin() {
        return admin;
    }

    @Override
    public Nodes nodes() {
        return nodes;
    }

    @Override
    public void createTopic(String topic, int partitions, int replicas) throws Exception {
        createTopic(topic, partitions, replicas, Map.of());
    }

    void createTopic(String topic, int partitions, int replicas, Map<String, String> overrides) throws Exception {
        var configs = new TreeMap<>(topicConfigs);
        configs.putAll(overrides);
        configs.put("min.insync.replicas", Integer.toString(Contender.minInSync(replicas)));
        var wanted = new NewTopic(topic, partitions, (short) replicas).configs(configs);
        admin.createTopics(List.of(wanted)).all().get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        awaitLeaders(topic, partitions);
    }

    void awaitLeaders(String topic, int partitions) throws Exception {
        awaitLeaders(List.of(topic), partitions);
    }

    void awaitLeaders(List<String> topics, int partitions) throws Exception {
        new Polling(ANSWER_SECONDS_MAX, 10).until(topics + " have leaders", () -> areLed(topics, partitions));
    }

    /// Whether all leaders answer: a broker may be named as the leader before it knows of that, and a producer that
    /// comes too early can be left with a batch that it never sends again.
    private boolean areLed(List<String> topics, int partitions) throws InterruptedException, TimeoutException {
        var asked = topics.stream()
                .flatMap(topic -> IntStream.range(0, partitions).mapToObj(number -> new TopicPartition(topic, number)))
                .collect(Collectors.toMap(partition -> partition, _ -> OffsetSpec.latest()));
        try {
            return admin.listOffsets(asked)
                            .all()
                            .get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                            .size()
                    == asked.size();
        } catch (ExecutionException e) {
            return false;
        }
    }

    @Override
    public void deleteTopic(String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private TopicDescription describe(String topic) throws ExecutionException, InterruptedException, TimeoutException {
        var described = admin.describeTopics(List.of(topic)).allTopicNames().get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        return Optional.ofNullable(described.get(topic)).orElseThrow();
    }

    private KafkaProducer<byte[], byte[]> producer(Writing writing, Map<String, Object> more) {
        var acks = Map.of("none", "0", "leader", "1").getOrDefault(writing.acks(), "all");
        var all = new TreeMap<String, Object>(Map.of(
                "acks",
                acks,
                "enable.idempotence",
                writing.idempotent(),
                "compression.type",
                writing.compression().name().toLowerCase(Locale.ROOT)));
        all.putAll(config);
        writing.batching()
                .ifPresent(own -> all.putAll(Map.of("linger.ms", own.linger().toMillis(), "batch.size", own.bytes())));
        all.putAll(more);
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public Writer writer(String topic, Writing writing) {
        var producer = producer(writing, Map.of());
        return new Writer() {
            @Override
            public void send(byte[] value, Outcome outcome) {
                var _ = producer.send(new ProducerRecord<>(topic, value), outcome);
            }

            @Override
            public void send(int partition, byte[] value, Outcome outcome) {
                var _ = producer.send(new ProducerRecord<>(topic, partition, null, value), outcome);
            }

            @Override
            public void send(byte[] key, byte[] value, Outcome outcome) {
                var _ = producer.send(new ProducerRecord<>(topic, key, value), outcome);
            }

            @Override
            public void flush() {
                producer.flush();
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    @Override
    public TransactionalWriter transactionalWriter(String topic, Writing writing) {
        var producer = producer(writing, Map.of("transactional.id", topic));
        producer.initTransactions();
        var open = new Transaction() {
            @Override
            public void send(byte[] value) {
                var _ = producer.send(new ProducerRecord<>(topic, value));
            }

            @Override
            public void send(int partition, byte[] value) {
                var _ = producer.send(new ProducerRecord<>(topic, partition, null, value));
            }
        };
        return new TransactionalWriter() {
            @Override
            public void write(Consumer<Transaction> block) {
                producer.beginTransaction();
                block.accept(open);
                // Fails if a record was not written.
                producer.commitTransaction();
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    KafkaConsumer<byte[], byte[]> consumer(String topic) {
        var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        var partitions = consumer.partitionsFor(topic).stream()
                .map(one -> new TopicPartition(topic, one.partition()))
                .toList();
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        partitions.forEach(consumer::position); // Connects to the leaders, as Weirlog's shared client already has.
        return consumer;
    }

    @Override
    public Reader reader(String topic) {
        var consumer = consumer(topic);
        return new Reader() {
            @Override
            public void poll(Duration waitMax, Consumer<byte[]> values) {
                for (var record : consumer.poll(waitMax)) {
                    values.accept(record.value());
                }
            }

            @Override
            public void close() {
                // The consumer would otherwise wait half a second for its last fetch.
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
        };
    }

    @Override
    public JobQueue queue(String topic, int partitions) throws Exception {
        var durability = topicConfigs.get("durability");
        if (durability != null) {
            var queue = new WeirlogQueue(nodes, topic, durability);
            return new ShareGroup(admin, config, queue.name(), topic, queue::close);
        }
        // With stored offsets a member gets its partitions at once, and not with its second heartbeat.
        var group = WeirlogQueue.newName();
        var starts = IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(number -> new TopicPartition(topic, number), _ -> 0L));
        new Polling(ANSWER_SECONDS_MAX, 50).until(group + " has offsets", () -> storeOffsets(group, starts));
        return new ShareGroup(admin, config, group, topic, () -> {});
    }

    /// Returns false if a coordinator is not ready, or does not know the topic yet.
    private boolean storeOffsets(String group, Map<TopicPartition, Long> offsets) throws Exception {
        try {
            admin.alterShareGroupOffsets(group, offsets).all().get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RetriableException) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public OptionalInt leader(String topic, int partition) throws Exception {
        var leader = describe(topic).partitions().get(partition).leader();
        return leader == null ? OptionalInt.empty() : OptionalInt.of(leader.id());
    }

    @Override
    public boolean isInSync(String topic) throws Exception {
        return describe(topic).partitions().stream()
                .allMatch(one -> one.isr().size() == one.replicas().size());
    }

    @Override
    public void close() {
        admin.close();
        nodes.close();
    }
}
