package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.RoundRobinAssignor;
import org.apache.kafka.clients.consumer.StickyAssignor;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Kafka's own consumers share partitions: in all ways that they know.
@Timeout(180)
class GroupTest {
    private static final int PARTITIONS = 6;

    @RegisterExtension
    static final Shared<TestNode> SHARED = KafkaSetup.sharedNode();

    private final TestNode node = SHARED.get();

    /// How partitions are assigned: by a member, or by the coordinator (KIP-848).
    enum Way {
        RANGE("partition.assignment.strategy", RangeAssignor.class.getName()),
        ROUND_ROBIN("partition.assignment.strategy", RoundRobinAssignor.class.getName()),
        STICKY("partition.assignment.strategy", StickyAssignor.class.getName()),
        COOPERATIVE_STICKY("partition.assignment.strategy", CooperativeStickyAssignor.class.getName()),
        COORDINATOR("group.protocol", "consumer");

        private final String key;
        private final String value;

        Way(String key, String value) {
            this.key = key;
            this.value = value;
        }

        Map<String, Object> configs() {
            return Map.of(key, value, "auto.commit.interval.ms", 100);
        }
    }

    private List<String> write(String topic, int from, int to) {
        return KafkaClients.write(node, topic, PARTITIONS, from, to);
    }

    /// The coordinator's heartbeat interval is no setting, and each step waits for a heartbeat.
    @Test
    @Tag("slow")
    void membersComeAndGoWhileTheCoordinatorAssigns() {
        membersComeAndGo(Way.COORDINATOR);
    }

    @ParameterizedTest
    @EnumSource(names = "COORDINATOR", mode = EnumSource.Mode.EXCLUDE)
    void membersComeAndGo(Way way) {
        var topic = SHARED.name("shared-" + way);
        node.create(topic, PARTITIONS);
        var written = new ArrayList<>(write(topic, 0, 300));
        try (var members = new Members(node, topic, way.configs())) {
            var first = members.add(topic, Map.of());
            members.untilShared(PARTITIONS);
            var second = members.add(topic, Map.of());
            var third = members.add(topic, Map.of());
            members.untilShared(PARTITIONS);
            written.addAll(write(topic, 300, 600));
            members.until(
                    "all is read", () -> Members.read(first, second, third).size() >= written.size());
            members.leave(first);
            members.untilShared(PARTITIONS);
            written.addAll(write(topic, 600, 900));
            members.until(
                    "the rest is read", () -> Members.read(first, second, third).size() >= written.size());
            assertEquals(written, Members.read(first, second, third), "each record once: who goes commits first");
        }
        var later = write(topic, 900, 1_000);
        try (var members = new Members(node, topic, way.configs())) {
            var next = members.add(topic, Map.of());
            members.until("it goes on", () -> next.records.size() >= later.size());
            assertEquals(later, Members.read(next));
        }
    }

    @Test
    @Tag("slow")
    void aStaticMemberRestartsUnnoticedWhileTheCoordinatorAssigns() {
        aStaticMemberRestartsUnnoticed(Way.COORDINATOR);
    }

    @ParameterizedTest
    @EnumSource(names = {"RANGE", "COOPERATIVE_STICKY"})
    void aStaticMemberRestartsUnnoticed(Way way) {
        var topic = SHARED.name("static-" + way);
        node.create(topic, PARTITIONS);
        try (var members = new Members(node, topic, way.configs())) {
            var one = members.add(topic, Map.of("group.instance.id", "one"));
            var other = members.add(topic, Map.of("group.instance.id", "other"));
            members.untilShared(PARTITIONS);
            var before = one.partitions();
            var changes = other.changes;
            members.leave(one);
            var again = members.add(topic, Map.of("group.instance.id", "one"));
            members.untilShared(PARTITIONS);
            var written = write(topic, 0, 100);
            members.until("all is read", () -> Members.read(again, other).size() >= written.size());
            assertEquals(before, again.partitions());
            assertEquals(changes, other.changes, "nothing moved");
        }
    }

    @Test
    @Tag("slow")
    void patternsFindTopicsThatComeLaterWhileTheCoordinatorAssigns() {
        findTopicsThatComeLater(Way.COORDINATOR);
    }

    @Test
    void patternsFindTopicsThatComeLater() {
        findTopicsThatComeLater(Way.RANGE);
    }

    private void findTopicsThatComeLater(Way way) {
        var prefix = SHARED.name("found-" + way + "-");
        node.create(prefix + "first", PARTITIONS);
        var configs = Map.<String, Object>of("metadata.max.age.ms", 200);
        try (var members = new Members(node, prefix, way.configs())) {
            var member = members.add(configs);
            member.consumer.subscribe(Pattern.compile(prefix + ".*"), member);
            members.until(
                    "the first is found", () -> member.consumer.assignment().size() == PARTITIONS);
            node.create(prefix + "second", PARTITIONS);
            members.until(
                    "the second is found", () -> member.consumer.assignment().size() == 2 * PARTITIONS);
        }
    }

    /// The coordinator matches it.
    @Test
    @Tag("slow")
    void aPatternOfTheCoordinators() {
        node.create(SHARED.name("matched-1"), PARTITIONS);
        try (var members = new Members(node, SHARED.name("matching"), Way.COORDINATOR.configs())) {
            var member = members.add(Map.of());
            member.consumer.subscribe(new SubscriptionPattern(SHARED.name("matched-[0-9]")), member);
            members.until(
                    "the first is found", () -> member.consumer.assignment().size() == PARTITIONS);
            node.create(SHARED.name("matched-2"), PARTITIONS);
            members.until(
                    "the second is found", () -> member.consumer.assignment().size() == 2 * PARTITIONS);
            assertTrue(member.consumer.assignment().stream()
                    .allMatch(partition -> partition.topic().startsWith(SHARED.name("matched-"))));
        }
    }
}
