package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.GroupBench.GROUP;
import static io.weirlog.coordinator.group.GroupBench.partitions;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.assignment.MemberId;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Classic members and those of Kafka's new protocol in one group.
class GroupConversionTest {
    private static final Topics TOPICS = GroupBench.topics(1, Map.of("orders", new Topics.Topic(GroupBench.ORDERS, 4)));
    private static final MemberMetadata GRPC = GroupBench.metadata(Optional.empty(), Subscription.of("orders"));
    private static final GroupRequest NEW =
            new GroupRequest.Join(GROUP, new MemberId("new"), GRPC.with(KafkaMember.consumer("")));

    private final ClassicBench classic = new ClassicBench(GroupConfig.DEFAULT);
    private final GroupBench bench = classic.machine;

    private static ClassicMetadata holding(int... numbers) {
        return ClassicBench.consumer(Optional.empty(), 10_000, 30_000, partitions(numbers));
    }

    private static String assignment(int... numbers) {
        return ClassicBench.text(ConsumerBytes.write(partitions(numbers), TOPICS));
    }

    /// Makes a stable classic group of the member `old`, in generation 1.
    private void begin(ClassicMetadata metadata, String assignment) {
        classic.join("old", metadata);
        bench.pass(3_000);
        bench.assertRefused(GroupError.COORDINATOR_LOADING, NEW);
        assertEquals(
                assignment, classic.sync("old", 1, Map.of("old", assignment)).assignment());
    }

    private int rejoin(int... held) {
        int generation = classic.joinAgain("old", holding(held)).joined().generation();
        classic.sync("old", generation).assignment();
        return generation;
    }

    private Optional<GroupError> commit(int generation, int partition) {
        return classic.commit(Optional.of(ClassicBench.ref("old", generation)), partition, 1)
                .results()
                .getFirst();
    }

    @Test
    void partitionMovesOnlyAfterASyncConfirmsItsRelease() {
        begin(holding(0, 1, 2, 3), assignment(0, 1));
        var next = bench.ask(GroupReply.Membership.class, NEW);
        bench.failOver();
        assertEquals(GroupError.REBALANCING, classic.beat("old", 1).refused());
        int generation = rejoin(0, 1, 2, 3);

        // A delayed join from before the member had any partition.
        classic.joinAgain("old", holding());
        assertEquals(GroupError.REBALANCING, classic.sync("old", generation).refused());
        assertEquals(partitions(), bench.settle(next).assigned());

        int last = rejoin(0, 1);
        assertEquals(partitions(2, 3), bench.settle(next).assigned());
        assertEquals(Optional.of(GroupError.PARTITION_NOT_OWNED), commit(generation, 3));
        assertEquals(Optional.empty(), commit(generation, 0));
        assertEquals(Optional.empty(), commit(last, 3));
    }

    @Test
    void nextCoordinatorFinishesADowngrade() {
        begin(holding(), assignment(0, 1, 2, 3));
        bench.ask(GroupReply.Membership.class, NEW);
        classic.leave("new");
        int generation = rejoin();
        assertEquals(GroupError.REBALANCING, classic.beat("old", generation).refused());
        bench.failOver();

        var stranger = classic.joinAgain("stranger", holding());
        bench.pass(5_000);
        assertTrue(stranger.waits());
        assertEquals(Optional.empty(), commit(generation, 0));
        assertTrue(classic.joinAgain("old", holding()).joined().generation() > generation);
        assertEquals(2, stranger.joined().members().size());
    }

    @Test
    void assignorWithDataOfItsOwnPreventsTheConversion() {
        begin(holding(), ClassicBench.text(OpaqueBytes.of(new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 7})));
        bench.assertRefused(GroupError.INCONSISTENT_PROTOCOL, NEW);
        classic.beat("old", 1).done();
    }

    @Test
    void mixedGroupRefusesMembersThatItCannotServe() {
        begin(holding(), assignment(0, 1, 2, 3));
        bench.ask(GroupReply.Membership.class, NEW);
        bench.assertRefused(GroupError.INCONSISTENT_PROTOCOL, new GroupRequest.Join(GROUP, new MemberId("grpc"), GRPC));
        assertEquals(
                GroupError.INCONSISTENT_PROTOCOL,
                classic.join("garbled", ClassicBench.reads("orders")).refused());
        assertEquals(
                GroupError.UNKNOWN_MEMBER,
                classic.joinAgain("removed", holding(0)).refused());
    }

    @Test
    void onlyAGrpcMemberCommitsItsPartitions() {
        bench.join("grpc");
        var kafka = bench.ask(GroupReply.Membership.class, NEW);
        assertEquals(
                Optional.of(GroupError.PARTITION_NOT_OWNED),
                bench.result(GroupBench.commit("new", kafka.epoch(), 0, 1)));
    }

    @Test
    void conversionWaitsUntilAllAssignedPartitionsAreKnown() {
        begin(holding(), assignment(0, 1, 2, 3, 4));
        bench.assertRefused(GroupError.COORDINATOR_LOADING, NEW);
        bench.topicsBecome(GroupBench.topics(2, Map.of("orders", new Topics.Topic(GroupBench.ORDERS, 5))));
        assertEquals(partitions(), bench.ask(GroupReply.Membership.class, NEW).assigned());
    }

    @Test
    void newcomerDoesNotEndTheWaitForAFormerMember() {
        bench.topicsBecome(TOPICS.withKafkaGroups(true));
        begin(holding(), assignment(0, 1, 2, 3));
        bench.failOver();
        assertTrue(classic.joinAgain("newcomer", holding()).waits());
        assertEquals(Optional.empty(), commit(1, 0));
    }
}
