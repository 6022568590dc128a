package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.Isolation;
import io.weirlog.client.LeaderDescription;
import io.weirlog.client.LeaderElection;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Topics with one partition whose records are numbers.
record NumberedTopics(WeirlogClient client) {
    /// @param replicas the first one leads
    TopicId create(String topic, Integer... replicas) {
        var configs = Map.of("min.insync.replicas", Integer.toString(Math.min(2, replicas.length)));
        var created = client.admin().createTopic(new NewTopic(topic, 1, replicas.length, configs));
        place(topic, replicas);
        return created.id();
    }

    /// Moves the partition, and waits until the first replica leads.
    void place(String topic, Integer... replicas) {
        var target = startMove(topic, replicas);
        await(topic + " on " + target, () -> {
            client.admin().electLeaders(LeaderElection.PREFERRED, List.of(new PartitionRef(topic, 0)));
            var now = partition(topic);
            return now.replicas().equals(target)
                    && now.leader().map(LeaderDescription::broker).equals(Optional.of(target.getFirst()));
        });
    }

    List<BrokerId> startMove(String topic, Integer... replicas) {
        var target = Stream.of(replicas).map(BrokerId::new).toList();
        assertEquals(Map.of(), client.reassignments().start(Map.of(new PartitionRef(topic, 0), target)));
        return target;
    }

    PartitionDescription partition(String topic) {
        return client.admin().describeTopic(topic).partitions().getFirst();
    }

    /// Writes the numbers from `from` to before `to` with a new idempotent producer.
    void write(String topic, int from, int to) {
        write(topic, from, to, "");
    }

    void write(String topic, int from, int to, String padding) {
        try (var producer = client.producer()) {
            for (var number = from; number < to; number++) {
                producer.send(ProducerRecord.of(topic, number + padding)).join();
            }
        }
    }

    Consumer consumer(String topic) {
        return client.consumer(ConsumerOptions.builder()
                .partition(topic, 0, StartAt.earliest())
                .isolation(Isolation.READ_COMMITTED)
                .build());
    }

    /// Asserts that the topic has exactly the numbers below `count`, and that it stores the next one.
    void assertContinues(String topic, int count) {
        write(topic, count, count + 1);
        assertHolds(topic, count + 1);
    }

    void assertHolds(String topic, int count) {
        try (var consumer = consumer(topic)) {
            assertEquals(IntStream.range(0, count).mapToObj(Integer::toString).toList(), read(consumer, count), topic);
        }
    }

    static List<String> read(Consumer consumer, int countMin) {
        var found = new ArrayList<String>();
        await(() -> countMin + " records in " + found, () -> {
            consumer.poll(Duration.ofMillis(200))
                    .forEach(
                            record -> found.add(record.valueText().orElseThrow().strip()));
            return found.size() >= countMin;
        });
        return found;
    }
}
