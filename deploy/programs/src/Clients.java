import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// A program over Kafka's Java clients, of any version from 3.9 on: makes a topic, writes numbers to it, and reads them
/// back in a group, in two sittings. Arguments: `bootstrap.servers`, the topic, how many, and a `group.protocol`.
public final class Clients {
    private static final int PARTITIONS = 3;

    private final String bootstrap;
    private final String topic;
    private final String protocol;

    private Clients(String bootstrap, String topic, String protocol) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.protocol = protocol;
    }

    public static void main(String[] args) throws Exception {
        var clients = new Clients(args[0], args[1], args[3]);
        var count = Integer.parseInt(args[2]);
        try (var admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
            clients.create(admin);
            clients.write(0, count);
            clients.read(0, count);
            clients.write(count, 2 * count);
            clients.read(count, 2 * count);
            clients.cleanUp(admin, 2 * count);
        }
        System.out.println(2 * count + " records read once by " + ClientVersion.get());
    }

    private void create(Admin admin) throws Exception {
        var asked = new NewTopic(topic, PARTITIONS - 1, (short) 3).configs(Map.of("min.insync.replicas", "2"));
        admin.createTopics(List.of(asked)).all().get();
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(PARTITIONS)))
                .all()
                .get();
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        var retention = new AlterConfigOp(new ConfigEntry("retention.ms", "3600000"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(retention)))
                .all()
                .get();
        var configs = admin.describeConfigs(List.of(resource)).all().get().get(resource);
        expect("3600000", configs.get("retention.ms").value());
        expect("2", configs.get("min.insync.replicas").value());
    }

    private void write(int from, int to) throws Exception {
        var configs = Map.<String, Object>of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap, ProducerConfig.COMPRESSION_TYPE_CONFIG, "zstd");
        try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            for (var number = from; number < to; number++) {
                var partition = number % PARTITIONS;
                var sent = producer.send(new ProducerRecord<>(topic, partition, null, Integer.toString(number)));
                if (number == to - 1) {
                    expect((long) number / PARTITIONS, sent.get().offset());
                }
            }
        }
    }

    /// Each partition in its order.
    private void read(int from, int to) {
        var configs = new HashMap<String, Object>();
        configs.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        configs.put(ConsumerConfig.GROUP_ID_CONFIG, topic);
        configs.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        configs.put("group.protocol", protocol);
        var numbers = new ArrayList<Integer>();
        var next = new HashMap<Integer, Integer>();
        try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (numbers.size() < to - from) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    var number = Integer.parseInt(record.value());
                    expect(next.getOrDefault(record.partition(), number), number);
                    next.put(record.partition(), number + PARTITIONS);
                    numbers.add(number);
                }
            }
            // Closing it commits what it has read.
        }
        numbers.sort(null);
        for (var index = 0; index < numbers.size(); index++) {
            expect(from + index, numbers.get(index));
        }
    }

    private void cleanUp(Admin admin, int count) throws Exception {
        var committed = admin.listConsumerGroupOffsets(topic)
                .partitionsToOffsetAndMetadata()
                .get();
        expect(
                (long) count,
                committed.values().stream().mapToLong(one -> one.offset()).sum());
        expect(PARTITIONS, committed.size());
        admin.deleteConsumerGroups(Set.of(topic)).all().get();
        admin.deleteTopics(List.of(topic)).all().get();
    }

    private static void expect(Object expected, Object found) {
        if (!expected.equals(found)) {
            throw new IllegalStateException(expected + " expected, but " + found + " came");
        }
    }
}
