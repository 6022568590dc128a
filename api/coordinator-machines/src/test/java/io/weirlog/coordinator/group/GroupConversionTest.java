package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.GroupBench.GROUP;
import static io.weirlog.coordinator.group.GroupBench.partitions;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.assignment.MemberId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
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
        return ClassicBench.text(ConsumerBytes.write(partitions(numbers), TOPICS, 0));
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
        begin(holding(), assignment(0, 1, 2, 3));
        bench.failOverWithoutMembers();
        assertTrue(classic.joinAgain("newcomer", holding()).waits());
        assertEquals(Optional.empty(), commit(1, 0));
    }

    @Test
    void formerOwnerCannotCommitInTheEpochOfTheRevocation() {
        var first = bench.ask(GroupReply.Membership.class, NEW);
        var heir = bench.ask(
                GroupReply.Membership.class,
                new GroupRequest.Join(GROUP, new MemberId("heir"), GRPC.with(KafkaMember.consumer(""))));
        var revoking = bench.beat("new", first.epoch(), first.assigned());
        var released = bench.beat("new", revoking.epoch(), revoking.assigned());
        int moved = bench.settle(heir).assigned().first().partition();
        int kept = released.assigned().first().partition();
        var late = GroupBench.commit("new", revoking.epoch(), moved, 1);
        assertEquals(Optional.of(GroupError.PARTITION_NOT_OWNED), bench.result(late));
        bench.failOver();
        assertEquals(Optional.of(GroupError.PARTITION_NOT_OWNED), bench.result(late));
        assertEquals(Optional.empty(), bench.result(GroupBench.commit("new", revoking.epoch(), kept, 1)));
        assertEquals(Optional.empty(), bench.result(GroupBench.commit("new", released.epoch(), moved, 1)));
    }

    @Test
    void membersShareAGenerationWhenTheLastNewMemberHasExpired() {
        begin(holding(), assignment(0, 1, 2, 3));
        bench.ask(GroupReply.Membership.class, NEW);
        var generations = new TreeMap<>(
                Map.of("second", classic.join("second", holding()).joined().generation()));
        for (int joins = 0; joins < 5; joins++) {
            generations.put("old", rejoin());
        }
        for (int seconds = 0; seconds < 30 && classic.state() == ClassicReply.State.EMPTY; seconds++) {
            bench.pass(1_000);
            generations.replaceAll(this::follow);
        }
        assertEquals(ClassicReply.State.PREPARING_REBALANCE, classic.state());
        assertEquals(generations.get("old"), generations.get("second"));
    }

    /// Sends a heartbeat, rejoins if a mixed group asks for it, and returns the member's generation.
    private int follow(String member, int generation) {
        if (classic.beat(member, generation).reply() instanceof GroupReply.Done
                || classic.state() != ClassicReply.State.EMPTY) {
            return generation;
        }
        int next = classic.joinAgain(member, holding()).joined().generation();
        classic.sync(member, next).assignment();
        return next;
    }

    @Test
    void refusedMemberLeavesTheGroupAsItIs() {
        var tight = new ClassicBench(GroupBench.withMemory(100_000));
        tight.join("old", holding());
        tight.machine.pass(3_000);
        tight.sync("old", 1, Map.of("old", assignment(0, 1, 2, 3))).assignment();
        var names = IntStream.range(0, 1_000)
                .mapToObj(number -> "t".repeat(200) + number)
                .toList();
        var large = GroupBench.metadata(Optional.empty(), new Subscription(names, Optional.empty()));
        tight.machine.assertRefused(
                GroupError.LIMIT_REACHED,
                new GroupRequest.Join(GROUP, new MemberId("new"), large.with(KafkaMember.consumer(""))));
        tight.beat("old", 1).done();
    }

    @Test
    void openTransactionOutlastsBothConversions() {
        begin(holding(), assignment(0, 1, 2, 3));
        var transaction = new GroupRequest.Transaction(7, 1);
        IntConsumer commit = partition -> assertEquals(
                List.of(Optional.empty()),
                classic.ask(new ClassicRequest.Commit(
                                GROUP,
                                Optional.of(ClassicBench.ref("old", 1)),
                                GroupBench.commit("old", 1, partition, 5).offsets(),
                                Optional.of(transaction)))
                        .results());
        commit.accept(0);
        bench.ask(GroupReply.Membership.class, NEW);
        commit.accept(3);
        classic.leave("new");
        assertEquals(GroupError.REBALANCING, classic.beat("old", rejoin()).refused());
        bench.failOver();
        assertEquals(Map.of(), bench.committed());
        bench.ask(new GroupRequest.EndTransaction(7, 1, true));
        assertEquals(Map.of(0, 5L, 3, 5L), bench.committed());
    }

    private static GroupRequest fetchAs(String member, int epoch) {
        var by = Optional.of(new GroupRequest.MemberRef(new MemberId(member), epoch));
        return GroupBench.fromKafka(new GroupRequest.FetchOffsets(GROUP, by, Optional.empty(), false));
    }

    @Test
    void onlyAConsumerGroupValidatesTheKafkaMemberThatFetchesOffsets() {
        bench.ask(GroupReply.Offsets.class, fetchAs("stranger", 7));
        bench.assertRefused(GroupError.UNKNOWN_MEMBER, fetchAs("grpc", 7).bare());
        begin(holding(), assignment(0, 1, 2, 3));
        bench.ask(GroupReply.Offsets.class, fetchAs("old", 1));
        bench.ask(GroupReply.Offsets.class, fetchAs("stranger", 7));

        bench.ask(GroupReply.Membership.class, NEW);
        bench.ask(GroupReply.Offsets.class, fetchAs("old", 1));
        bench.assertRefused(GroupError.STALE_MEMBER_EPOCH, fetchAs("new", 70));
        bench.assertRefused(GroupError.UNKNOWN_MEMBER, fetchAs("stranger", 7));
        classic.leave("old", "new");
        bench.assertRefused(GroupError.UNKNOWN_MEMBER, fetchAs("new", 2));
    }

    @Test
    void kafkasMemberMayNameAPartitionTwiceInACommit() {
        int epoch = bench.ask(GroupReply.Membership.class, NEW).epoch();
        var first = GroupBench.commit("new", epoch, 0, 9);
        var both = List.of(
                first.offsets().getFirst(),
                GroupBench.commit("new", epoch, 0, 5).offsets().getFirst());
        bench.ask(GroupBench.fromKafka(new GroupRequest.CommitOffsets(GROUP, first.by(), both, Optional.empty())));
        assertEquals(Map.of(0, 5L), bench.committed());
    }

    @Test
    void memberStaysStaticIfItJoinsAgainWithoutItsInstanceId() {
        var instance = Optional.of(new InstanceId("pod"));
        begin(ClassicBench.consumer(instance, 10_000, 30_000, partitions()), assignment(0, 1, 2, 3));
        rejoin();
        assertEquals(
                instance,
                bench.describe().classicMembers().getFirst().metadata().instance());
        bench.ask(GroupReply.Membership.class, NEW);
        rejoin();
        assertEquals(instance, bench.describe().members().getLast().metadata().instance());
    }

    @Test
    void mixedGroupTakesRackAndVersionFromAClassicSubscription() {
        bench.ask(GroupReply.Membership.class, NEW);
        // Version 3 has no topics, user data or partitions here, the generation 0, and a rack.
        var protocol = new ClassicMetadata.Protocol("range", ClassicBench.bytes("\0\3" + "\0".repeat(16) + "\0\4east"));
        var metadata =
                new ClassicMetadata(Optional.empty(), "", "", 10_000, 30_000, "consumer", List.of(protocol), Set.of());
        int generation = classic.join("old", metadata).joined().generation();
        assertEquals("east", bench.describe().members().getLast().metadata().rack());
        assertTrue(classic.sync("old", generation).assignment().startsWith("\0\3"));
    }
}
