package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;

import io.weirlog.server.fixture.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/// Kafka's own consumers in one group, which take turns in one thread.
final class Members implements AutoCloseable {
    private static final Duration TURN = Duration.ofMillis(20);

    private final TestNode node;
    private final Map<String, Object> configs;
    private final List<Member> members = new ArrayList<>();

    /// @param node where they begin to look for the cluster
    Members(TestNode node, String group, Map<String, Object> configs) {
        this.node = node;
        this.configs = new HashMap<>(configs);
        this.configs.put("group.id", group);
        // Members hear of a rebalance with their next heartbeat. If the coordinator assigns, it sets the interval.
        if (!"consumer".equals(configs.get("group.protocol"))) {
            this.configs.putIfAbsent("heartbeat.interval.ms", 100);
        }
    }

    /// One consumer, and what has become of it.
    static final class Member implements ConsumerRebalanceListener {
        final Consumer<String, String> consumer;
        final List<ConsumerRecord<String, String>> records = new ArrayList<>();
        /// Partitions that it got, and had to give up.
        int changes;

        private Member(Consumer<String, String> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            changes += partitions.size();
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            changes += partitions.size();
        }

        Set<Integer> partitions() {
            var numbers = new TreeSet<Integer>();
            consumer.assignment().forEach(partition -> numbers.add(partition.partition()));
            return numbers;
        }

        List<String> values() {
            return records.stream().map(ConsumerRecord::value).toList();
        }
    }

    /// Another member. It joins once all take turns.
    Member add(String topic, Map<String, Object> own) {
        var member = add(own);
        member.consumer.subscribe(List.of(topic), member);
        return member;
    }

    /// One without a subscription yet.
    Member add(Map<String, Object> own) {
        var all = new HashMap<>(configs);
        all.putAll(own);
        var member = new Member(KafkaClients.consumer(node, all));
        members.add(member);
        return member;
    }

    /// Lets all read until it is so.
    void until(String what, BooleanSupplier condition) {
        await(() -> what + ": " + this, () -> {
            for (var member : members) {
                member.consumer.poll(TURN).forEach(member.records::add);
            }
            return condition.getAsBoolean();
        });
    }

    /// Until each partition is one member's, and nobody has more than one more than others.
    void untilShared(int partitions) {
        until(partitions + " partitions shared evenly", () -> {
            var all = members.stream()
                    .flatMap(member -> member.partitions().stream())
                    .sorted()
                    .toList();
            var sizes = members.stream()
                    .mapToInt(member -> member.partitions().size())
                    .summaryStatistics();
            return all.size() == partitions
                    && Set.copyOf(all).size() == partitions
                    && sizes.getMax() - sizes.getMin() <= 1;
        });
    }

    /// The numbers that these have read together, in their order.
    static List<String> read(Member... members) {
        return Stream.of(members)
                .flatMap(member -> member.values().stream())
                .sorted(Comparator.comparingInt(Integer::parseInt))
                .toList();
    }

    void leave(Member member) {
        members.remove(member);
        member.consumer.close();
    }

    @Override
    public void close() {
        members.forEach(member -> member.consumer.close());
        members.clear();
    }

    @Override
    public String toString() {
        var all = new TreeMap<String, String>();
        for (var i = 0; i < members.size(); i++) {
            var member = members.get(i);
            all.put("member " + i, member.partitions() + " with " + member.records.size() + " records");
        }
        return all.toString();
    }
}
