package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.OffsetMetadataTooLarge;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Looks after groups with Kafka's own client for administration.
@Timeout(120)
class GroupAdministrationTest {
    private static final String TOPIC = "orders";
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final TopicPartition SECOND = new TopicPartition(TOPIC, 1);

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException {
        node = KafkaSetup.in(folder).start();
        node.create(TOPIC, 2);
        admin = Admins.of(node);
    }

    private static void commit(String group, long first, long second) throws Exception {
        var offsets = Map.of(FIRST, new OffsetAndMetadata(first), SECOND, new OffsetAndMetadata(second, "a note"));
        admin.alterConsumerGroupOffsets(group, offsets).all().get();
    }

    private static Map<TopicPartition, OffsetAndMetadata> committed(String group) throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
    }

    private static <E extends Throwable> E refused(Class<E> error, KafkaFuture<?> future) {
        return assertInstanceOf(
                error, assertThrows(ExecutionException.class, future::get).getCause());
    }

    private static Set<String> listed(ListGroupsOptions options) throws Exception {
        return admin.listGroups(options).all().get().stream()
                .map(GroupListing::groupId)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static ConsumerGroupDescription described(String group) throws Exception {
        return Objects.requireNonNull(
                admin.describeConsumerGroups(List.of(group)).all().get().get(group));
    }

    /// Beyond the ends of the logs, which Kafka allows.
    @Test
    void setsShowsAndDeletesOffsets() throws Exception {
        commit("set", 500, 7);
        assertEquals(
                Map.of(FIRST, new OffsetAndMetadata(500), SECOND, new OffsetAndMetadata(7, "a note")),
                committed("set"));
        commit("set-too", 3, 4);
        var both = admin.listConsumerGroupOffsets(Map.of(
                "set",
                new ListConsumerGroupOffsetsSpec().topicPartitions(List.of(FIRST)),
                "set-too",
                new ListConsumerGroupOffsetsSpec()));
        assertEquals(
                Set.of(FIRST), both.partitionsToOffsetAndMetadata("set").get().keySet());
        assertEquals(2, both.partitionsToOffsetAndMetadata("set-too").get().size());
        admin.deleteConsumerGroupOffsets("set", Set.of(FIRST)).all().get();
        assertEquals(Set.of(SECOND), committed("set").keySet());
        var note = Map.of(FIRST, new OffsetAndMetadata(1, "n".repeat(5_000)));
        refused(
                OffsetMetadataTooLarge.class,
                admin.alterConsumerGroupOffsets("set", note).all());
        refused(
                GroupIdNotFoundException.class,
                admin.deleteConsumerGroupOffsets("nobody", Set.of(FIRST)).all());
    }

    @Test
    void looksAfterLivingClassicGroups() throws Exception {
        looksAfterLivingGroups("classic");
    }

    @Test
    @Tag("slow")
    void looksAfterLivingGroupsWhoseCoordinatorAssigns() throws Exception {
        looksAfterLivingGroups("consumer");
    }

    private static void looksAfterLivingGroups(String protocol) throws Exception {
        var type = GroupType.parse(protocol);
        var living = "living-" + protocol;
        commit(living, 0, 0);
        var idle = "idle-" + protocol;
        commit(idle, 0, 0);
        try (var members = new Members(node, living, Map.of("group.protocol", protocol, "client.id", "reader"))) {
            members.add(TOPIC, Map.of());
            members.add(TOPIC, Map.of("group.instance.id", "static"));
            members.untilShared(2);
            members.until("it is at rest", () -> describedNow(living).groupState() == GroupState.STABLE);
            var group = described(living);
            assertEquals(type, group.type());
            assertEquals(2, group.members().size());
            var partitions = group.members().stream()
                    .flatMap(member -> member.assignment().topicPartitions().stream())
                    .collect(Collectors.toSet());
            assertEquals(Set.of(FIRST, SECOND), partitions);
            assertTrue(group.members().stream()
                    .allMatch(member -> member.clientId().equals("reader")));
            assertTrue(group.members().stream()
                    .anyMatch(member ->
                            member.groupInstanceId().filter("static"::equals).isPresent()));

            assertTrue(listed(ListGroupsOptions.forConsumerGroups()).containsAll(Set.of(living, idle)));
            var stable = new ListGroupsOptions()
                    .inGroupStates(Set.of(GroupState.STABLE))
                    .withTypes(Set.of(type));
            assertEquals(Set.of(living), listed(stable));

            refused(
                    GroupNotEmptyException.class,
                    admin.deleteConsumerGroups(List.of(living)).all());
            refused(
                    GroupSubscribedToTopicException.class,
                    admin.deleteConsumerGroupOffsets(living, Set.of(FIRST)).partitionResult(FIRST));
            refused(
                    UnknownMemberIdException.class,
                    admin.alterConsumerGroupOffsets(living, Map.of(FIRST, new OffsetAndMetadata(1)))
                            .all());
        }
        assertEquals(GroupState.EMPTY, described(idle).groupState());
        admin.deleteConsumerGroups(List.of(idle)).all().get();
        refused(
                GroupIdNotFoundException.class,
                admin.describeConsumerGroups(List.of(idle)).all());
        refused(
                GroupIdNotFoundException.class,
                admin.deleteConsumerGroups(List.of(idle)).all());
    }

    private static ConsumerGroupDescription describedNow(String group) {
        try {
            return described(group);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
