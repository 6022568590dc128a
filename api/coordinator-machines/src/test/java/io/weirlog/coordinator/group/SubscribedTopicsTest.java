package io.weirlog.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.TopicId;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

class SubscribedTopicsTest {
    /// Topics come, go, return under their name and become internal, and not every change is followed by a look-up.
    @Test
    void rememberedMatchesEqualFreshOnes() {
        var random = new Random(Long.getLong("weirlog.seed", 1));
        var member = GroupBench.metadata(Optional.empty(), new Subscription(List.of("t0"), Optional.of("t[1-4]")))
                .with(KafkaMember.consumer(""));
        var subscribed = new SubscribedTopics();
        var all = new TreeMap<String, Topics.Topic>();
        for (int index = 1; index < 1_000; index++) {
            int number = random.nextInt(8);
            var id = new TopicId(new UUID(number, 1 + random.nextInt(2)));
            all.put("t" + number, new Topics.Topic(id, 1, random.nextBoolean()));
            all.remove("t" + random.nextInt(24));
            subscribed.changed(GroupBench.topics(index, all));
            var expected = new TreeSet<TopicId>();
            all.forEach((name, topic) -> {
                if (name.equals("t0") || (name.matches("t[1-4]") && !topic.isInternal())) {
                    expected.add(topic.id());
                }
            });
            if (random.nextInt(4) > 0) {
                assertEquals(expected, subscribed.of(member));
            }
        }
    }

    @Test
    void aChangedTopicVisitsOnlyTheGroupsThatItConcerns() {
        var visits = new AtomicInteger();
        var machine = new GroupMachine(GroupConfig.DEFAULT, GroupConfig.DEFAULT::memoryBytes, new Rules() {
            @Override
            long restMillis(int members, int partitions) {
                visits.incrementAndGet();
                return 0;
            }
        });
        var now = new Moment(0, 0);
        var all = new TreeMap<>(Map.of("orders", new Topics.Topic(GroupBench.ORDERS, 1)));
        var index = new AtomicInteger();
        IntSupplier visited = () -> {
            visits.set(0);
            var _ = machine.step(new GroupEvent.TopicsChanged(now, GroupBench.topics(index.incrementAndGet(), all)));
            return visits.get();
        };
        var _ = machine.step(new GroupEvent.Loaded(now));
        assertEquals(0, visited.getAsInt());
        var offset = new GroupRequest.OffsetCommit(GroupBench.orders(0), 1, OptionalInt.empty(), "");
        for (var request : List.<GroupRequest>of(
                join("by-name", Subscription.of("bills")),
                join("by-pattern", new Subscription(List.of(), Optional.of("log-.*"))),
                new GroupRequest.CommitOffsets(
                        new GroupId("idle"), Optional.empty(), List.of(offset), Optional.empty(), Optional.empty()))) {
            var _ = machine.step(new GroupEvent.Requested(now, new RequestNumber(index.incrementAndGet()), request));
        }
        for (var name : List.of("unread", "bills", "log-1")) {
            all.put(name, new Topics.Topic(new TopicId(new UUID(1, index.get())), 1));
            assertEquals(name.equals("unread") ? 0 : 1, visited.getAsInt(), name);
        }
        for (var name : List.of("unread", "bills", "log-1", "orders")) {
            all.remove(name);
            assertEquals(name.equals("unread") ? 0 : 1, visited.getAsInt(), name);
        }
    }

    private static GroupRequest join(String group, Subscription subscription) {
        return new GroupRequest.Join(
                new GroupId(group), GroupBench.member("a"), GroupBench.metadata(Optional.empty(), subscription));
    }
}
