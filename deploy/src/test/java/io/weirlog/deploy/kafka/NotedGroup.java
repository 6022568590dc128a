package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.History;
import io.weirlog.deploy.LoadThreads;
import io.weirlog.deploy.chaos.judge.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Kafka's consumers in one group, each with a thread of its own. They commit what they read, and note it.
///
/// The group as a whole leaves nothing out, and reads again only what was not committed.
final class NotedGroup implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);

    private final String name;
    private final String topic;
    private final History history;
    private final Map<String, Object> configs;
    private final LoadThreads members = new LoadThreads();
    /// One past the last record of each partition that any member was given.
    private final Map<Integer, Long> read = new HashMap<>();
    private final Map<Integer, Long> committed = new HashMap<>();
    private final List<String> faults = new ArrayList<>();
    private int readAgain;

    private NotedGroup(String bootstrap, String protocol, String topic, History history) {
        this.name = "readers-" + protocol;
        this.topic = topic;
        this.history = history;
        this.configs = Map.of(
                "bootstrap.servers", bootstrap,
                "group.id", name,
                "group.protocol", protocol,
                "enable.auto.commit", false,
                "auto.offset.reset", "earliest");
    }

    /// @param protocol `classic` or `consumer`
    static NotedGroup start(String bootstrap, String protocol, int members, String topic, History history) {
        var group = new NotedGroup(bootstrap, protocol, topic, history);
        for (var number = 1; number <= members; number++) {
            var member = group.name + "-" + number;
            group.members.start(member, () -> group.run(member));
        }
        return group;
    }

    String name() {
        return name;
    }

    private void run(String member) {
        // Partitions of which this member has read something since it got them.
        var begun = new HashSet<Integer>();
        try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic), new ConsumerRebalanceListener() {
                @Override
                public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                    partitions.forEach(partition -> begun.remove(partition.partition()));
                }

                @Override
                public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                    // All that was read is committed before the next poll.
                }
            });
            while (members.goesOn()) {
                var records = consumer.poll(POLL);
                records.forEach(record -> take(member, begun.add(record.partition()), record));
                if (!records.isEmpty()) {
                    commit(consumer, records);
                }
            }
        }
    }

    private synchronized void take(String member, boolean first, ConsumerRecord<String, String> record) {
        var partition = record.partition();
        if (first) {
            history.add(new Entry.Positioned(member, partition, record.offset()));
        }
        history.add(new Entry.Polled(member, partition, record.offset(), record.value()));
        var next = read.getOrDefault(partition, 0L);
        if (record.offset() > next) {
            faults.add(member + " begins at " + record.offset() + " of partition " + partition + ", where " + next
                    + " is next");
        } else if (record.offset() < committed.getOrDefault(partition, 0L)) {
            faults.add(member + " is given " + record.offset() + " of partition " + partition + " after " + committed);
        } else if (record.offset() < next) {
            readAgain++;
        }
        read.merge(partition, record.offset() + 1, Math::max);
    }

    private void commit(KafkaConsumer<String, String> consumer, ConsumerRecords<String, String> records) {
        var offsets = records.nextOffsets();
        try {
            consumer.commitSync(offsets);
        } catch (CommitFailedException | RebalanceInProgressException | RetriableException e) {
            // Whoever has the partition next reads these records again.
            return;
        }
        synchronized (this) {
            offsets.forEach((partition, next) -> committed.merge(partition.partition(), next.offset(), Math::max));
        }
    }

    synchronized boolean hasRead(Map<Integer, Long> ends) {
        members.assertNoFailure();
        return ends.entrySet().stream().allMatch(end -> read.getOrDefault(end.getKey(), 0L) >= end.getValue());
    }

    void finish() {
        members.finish();
        synchronized (this) {
            assertEquals(List.of(), faults);
        }
    }

    @Override
    public void close() {
        members.close();
    }

    @Override
    public synchronized String toString() {
        return name + " has read up to " + read + ", " + readAgain + " records twice; faults: " + faults;
    }
}
