package io.weirlog.bench.cluster;

import java.util.concurrent.Future;

/// A cluster that is ready, with a producer that has its default settings.
public interface Cluster extends AutoCloseable {
    String addresses();

    /// Every node gets a replica of each partition.
    void createTopic(String topic, int partitions) throws Exception;

    /// Writes a value to a partition, with acks=all.
    Future<?> send(String topic, int partition, byte[] value);

    @Override
    void close();
}
