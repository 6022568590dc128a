package io.weirlog.bench.cluster;

import io.weirlog.client.NewTopic;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Future;

public final class WeirlogCluster implements Cluster {
    private final WeirlogNodes nodes;
    private final String durability;
    private final WeirlogClient client;
    private final Producer producer;

    /// @param durability the topics' `durability` config
    public WeirlogCluster(Path folder, int count, String durability) throws IOException, InterruptedException {
        this.durability = durability;
        nodes = WeirlogNodes.started(folder, count, Map.of(), WeirlogNodes.Extras.NONE);
        client = WeirlogClient.connect(nodes.addresses().split(","));
        producer = client.producer();
    }

    @Override
    public String addresses() {
        return nodes.addresses();
    }

    @Override
    public void createTopic(String topic, int partitions) {
        client.admin().createTopic(new NewTopic(topic, partitions, nodes.count(), Map.of("durability", durability)));
    }

    @Override
    public Future<?> send(String topic, int partition, byte[] value) {
        return producer.send(ProducerRecord.of(topic, value).toPartition(partition));
    }

    @Override
    public void close() {
        client.close();
        nodes.close();
    }
}
