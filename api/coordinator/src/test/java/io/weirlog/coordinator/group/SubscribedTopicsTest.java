package io.weirlog.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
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
}
