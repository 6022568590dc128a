package io.weirlog.bench.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

public final class KafkaCluster implements Cluster {
    private static final long ANSWER_SECONDS_MAX = 120;

    private final KafkaNodes nodes;
    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;

    /// @param settings the brokers' settings
    public KafkaCluster(Path folder, int count, Map<String, String> settings) throws IOException, InterruptedException {
        nodes = new KafkaNodes(folder, count, settings);
        nodes.startAll();
        Map<String, Object> config = Map.of("bootstrap.servers", nodes.addresses());
        admin = Admin.create(config);
        producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public String addresses() {
        return nodes.addresses();
    }

    @Override
    public void createTopic(String topic, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) nodes.count())))
                .all()
                .get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Override
    public Future<?> send(String topic, int partition, byte[] value) {
        return producer.send(new ProducerRecord<>(topic, partition, null, value));
    }

    @Override
    public void close() {
        producer.close();
        admin.close();
        nodes.close();
    }
}
