package io.weirlog.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One group, and members that speak different protocols: one after the other, and at the same time.
@Timeout(120)
class MixedGroupsTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = KafkaSetup.sharedNode();

    private final TestNode node = SHARED.get();

    private List<String> write(String topic, int from, int to) {
        return KafkaClients.write(node, topic, 1, from, to);
    }

    private GroupConsumer grpc(String group) {
        return node.client()
                .groupConsumer(GroupOptions.builder(group).topic(group).build());
    }

    private List<String> readByGrpc(String group, int count) {
        var found = new ArrayList<String>();
        try (var consumer = grpc(group)) {
            while (found.size() < count) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> found.add(new String(record.value(), UTF_8)));
            }
        }
        return found;
    }

    private List<String> readByKafka(String group, String protocol, int count) {
        try (var members = new Members(node, group, Map.of("group.protocol", protocol))) {
            var member = members.add(group, Map.of());
            members.until("all is read", () -> member.records.size() >= count);
            return member.values();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void eachGoesOnWhereTheOtherEnded(String protocol) {
        var group = SHARED.name("in-turns-" + protocol);
        node.create(group, 1);
        assertEquals(write(group, 0, 10), readByGrpc(group, 10));
        assertEquals(write(group, 10, 30), readByKafka(group, protocol, 20));
        assertEquals(write(group, 30, 35), readByGrpc(group, 5));
        assertEquals(write(group, 35, 40), readByKafka(group, protocol, 5));
    }

    @Test
    void classicMembersKeepGrpcMembersOut() {
        var group = SHARED.name("of-kafka");
        node.create(group, 1);
        try (var members = new Members(node, group, Map.of())) {
            members.add(group, Map.of());
            members.untilShared(1);
            try (var other = grpc(group)) {
                var refused = assertThrows(WeirlogException.class, () -> other.poll(Duration.ofSeconds(30)));
                assertTrue(refused.toString().contains(group), refused::toString);
            }

            members.untilShared(1);
        }
    }

    @Test
    void grpcMembersKeepClassicMembersOut() {
        var group = SHARED.name("of-grpc");
        node.create(group, 1);
        write(group, 0, 1);
        try (var first = grpc(group);
                var others = new Members(node, group, Map.of())) {
            assertEquals(1, first.poll(Duration.ofSeconds(30)).size());
            others.add(group, Map.of());
            assertThrows(InconsistentGroupProtocolException.class, () -> others.until("it is refused", () -> false));
        }
    }

    /// In both protocols the coordinator assigns.
    @Test
    void membersOfTheNewProtocolShareWithThoseOfGrpc() {
        var group = SHARED.name("of-both");
        node.create(group, 4);
        try (var other = grpc(group);
                var members = new Members(node, group, Map.of("group.protocol", "consumer"))) {
            var member = members.add(group, Map.of());
            members.until("each has its half", () -> {
                other.poll(Duration.ofMillis(10));
                return member.partitions().size() == 2 && other.assignment().size() == 2;
            });
        }
    }
}
