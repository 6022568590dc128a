package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.GroupBench.member;
import static io.weirlog.coordinator.group.GroupBench.metadata;
import static io.weirlog.coordinator.group.GroupBench.orders;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.MemoryBudget;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The state of groups is bounded in bytes, with a share for each user.
class GroupMemoryTest {
    private static final int BUDGET_BYTES = 256 << 10;
    private static final long DAY_MILLIS = 86_400_000;
    private static final String NOTE = "n".repeat(GroupConfig.NOTE_BYTES_MAX);

    private final GroupConfig config = GroupBench.withMemory(BUDGET_BYTES);
    private GroupBench bench = new GroupBench(config, 4);

    private Optional<GroupReply.Refused> ask(String user, GroupRequest request) {
        var reply = bench.ask(new GroupRequest.From(Caller.grpc(user), request)).orElseThrow();
        if (reply instanceof GroupReply.PartitionResults(var results)) {
            return results.getFirst();
        }
        return reply instanceof GroupReply.Refused refused ? Optional.of(refused) : Optional.empty();
    }

    private static GroupRequest commit(String group, String note, Optional<GroupRequest.Transaction> transaction) {
        var offset = new GroupRequest.OffsetCommit(orders(0), 1, OptionalInt.empty(), note);
        return new GroupRequest.CommitOffsets(
                new GroupId(group), Optional.empty(), List.of(offset), Optional.empty(), transaction);
    }

    private static GroupRequest commit(String group, String note) {
        return commit(group, note, Optional.empty());
    }

    private static GroupRequest join(String group, String member, Subscription subscription) {
        return new GroupRequest.Join(new GroupId(group), member(member), metadata(Optional.empty(), subscription));
    }

    /// Sends requests as the user `shop` until one is refused, and returns how many were accepted.
    private int fill(IntFunction<GroupRequest> requests) {
        for (int i = 0; i < 1_000; i++) {
            var refused = ask("shop", requests.apply(i));
            if (refused.isPresent()) {
                assertEquals(GroupError.LIMIT_REACHED, refused.get().reason());
                assertTrue(
                        refused.get().message().startsWith("user 'shop' holds"),
                        refused.get().message());
                return i;
            }
        }
        throw new AssertionError("nothing is refused");
    }

    @Test
    void aSeekThatOutgrowsTheShareSetsNoOffset() {
        var offsets = IntStream.range(0, 4)
                .mapToObj(partition -> new GroupRequest.OffsetCommit(orders(partition), 1, OptionalInt.empty(), NOTE))
                .toList();
        fill(i -> commit("filler-" + i, NOTE));
        ask("shop", new GroupRequest.DeleteGroup(new GroupId("filler-0"), false));
        ask("shop", new GroupRequest.DeleteGroup(new GroupId("filler-1"), false));
        int records = bench.log.size();
        var seek = new GroupRequest.SetOffsets(new GroupId("seeker"), offsets, false, Optional.empty());
        var reply = bench.ask(GroupReply.OffsetsSet.class, new GroupRequest.From(Caller.grpc("shop"), seek));
        assertTrue(reply.results().stream().allMatch(one -> one.refused().isPresent()), reply::toString);
        assertEquals(records, bench.log.size());
    }

    private void assertOthersWork() {
        assertEquals(Optional.empty(), ask("bank", commit("bank-tool", NOTE)));
        assertEquals(Optional.empty(), ask("bank", join("bank", "a", Subscription.of("orders"))));
    }

    /// The bytes that a new coordinator counts for the log.
    private long loadedBytes() {
        var held = new AtomicLong();
        var machine = new GroupMachine(config, new MemoryBudget() {
            @Override
            public long bytesMax() {
                return BUDGET_BYTES;
            }

            @Override
            public void holds(long bytes) {
                held.set(bytes);
            }
        });
        bench.log.forEach(machine::replay);
        return held.get();
    }

    @Test
    void notesFillOnlyTheShareOfTheirUserAlsoAfterAFailover() {
        int groups = fill(i -> commit("shop-" + i, NOTE));
        assertTrue(
                groups * NOTE.length() > BUDGET_BYTES / 2 && groups * NOTE.length() < BUDGET_BYTES,
                () -> groups + " groups");
        assertEquals(Optional.empty(), ask("shop", commit("shop-0", NOTE)), "a commit that replaces one needs no room");
        bench.failOver();
        assertEquals(0, fill(i -> commit("more-" + i, NOTE)));
        assertOthersWork();
        for (int i = 0; i < 5; i++) {
            assertEquals(Optional.empty(), ask("shop", new GroupRequest.DeleteGroup(new GroupId("shop-" + i), false)));
        }
        assertEquals(Optional.empty(), ask("shop", commit("more", NOTE)));
    }

    @Test
    void aGroupWhoseUserIsFullStillJoinsAndCommitsInTransactions() {
        assertEquals(Optional.empty(), ask("shop", commit("billing", "")));
        fill(i -> commit("shop-" + i, ""));
        assertEquals(Optional.empty(), ask("shop", join("billing", "a", Subscription.of("orders"))));
        assertEquals(Optional.empty(), ask("shop", commit("shop-0", "", transaction(7))));
        assertTrue(ask("shop", commit("shop-1", NOTE, transaction(7))).isPresent(), "the longer note would stay");
        assertEquals(0, fill(i -> join("new-" + i, "a", Subscription.of("orders"))));
        assertTrue(fill(i -> commit("shop-0", "", transaction(100 + i))) > 0);
        assertTrue(loadedBytes() <= BUDGET_BYTES * 5L / 4);
        assertOthersWork();
    }

    @Test
    void classicMembersReturnToALogThatExceedsTheMemory() {
        IntStream.range(0, 20).forEach(i -> assertEquals(Optional.empty(), ask("", commit("shop-" + i, NOTE))));
        assertEquals(Optional.empty(), ask("", commit(GroupBench.GROUP.value(), "")));
        var smaller = new ClassicBench(GroupBench.withMemory(BUDGET_BYTES / 8));
        smaller.machine.log.addAll(bench.log);
        smaller.machine.failOver();
        int generation = smaller.stable("a", "b");
        assertEquals(
                List.of(Optional.empty()),
                smaller.commit(Optional.of(ClassicBench.ref("a", generation)), 0, 5)
                        .results());
    }

    private static Optional<GroupRequest.Transaction> transaction(long producerId) {
        return Optional.of(new GroupRequest.Transaction(producerId, 1));
    }

    @Test
    void pendingOffsetsAreBounded() {
        assertTrue(fill(i -> commit("shop", NOTE, Optional.of(new GroupRequest.Transaction(i, 1)))) > 0);
        assertOthersWork();
    }

    @Test
    void subscriptionsAreBounded() {
        var names = IntStream.range(0, 100).mapToObj(i -> "t".repeat(200) + i).toList();
        int members = fill(i -> join("shop", "m" + i, new Subscription(names, Optional.empty())));
        assertTrue(members > 0 && members * 100 * 200 < BUDGET_BYTES, () -> members + " members");
        assertOthersWork();
    }

    @Test
    void aFullShareForgetsItsUsersOffsetsTheLongestUnusedFirstAndOnlyAfterSevenDays() {
        assertEquals(Optional.empty(), ask("bank", commit("bank", "")));
        fill(i -> {
            bench.pass(1_000);
            return commit("shop-" + i, NOTE);
        });
        assertEquals(Optional.empty(), ask("shop", commit("shop-0", NOTE)));
        bench.pass(6 * DAY_MILLIS);
        assertEquals(0, fill(_ -> commit("new", NOTE)));

        bench.pass(30 * DAY_MILLIS);
        bench.failOver();
        assertEquals(Optional.empty(), ask("shop", commit("new", NOTE)));

        bench.assertRefused(GroupError.UNKNOWN_GROUP, new GroupRequest.DescribeGroup(new GroupId("shop-1")));
        assertEquals(
                List.of(new GroupId("shop-1")),
                bench.forgotten.stream().map(GroupResult.Forgotten::group).toList());
    }

    @Test
    void abandonedGroupsMakeRoomForAllOffsetsOfALargeCommit() {
        int partitions = 2 * GroupConfig.RECORDS_PER_TICK;
        bench = new GroupBench(GroupBench.withMemory(1 << 20), partitions);
        fill(i -> commit("shop-" + i, NOTE));
        bench.pass(8 * DAY_MILLIS);
        var offsets = IntStream.range(0, partitions)
                .mapToObj(i -> new GroupRequest.OffsetCommit(orders(i), 1, OptionalInt.empty(), ""))
                .toList();
        var commit = new GroupRequest.CommitOffsets(
                GroupBench.GROUP, Optional.empty(), offsets, Optional.empty(), Optional.empty());
        bench.ask(new GroupRequest.From(Caller.grpc("shop"), commit));
        assertEquals(partitions, bench.committed().size());
    }

    @Test
    void abandonedGroupsMakeRoomForTheAddedPartitionsOfAGroupInUseButNotForTheirOwn() {
        fill(i -> commit("shop-" + i, NOTE));
        bench.pass(8 * DAY_MILLIS);
        var grown = new Topics.Topic(GroupBench.ORDERS, 50, false, Map.of(), Map.of(), false, Map.of(5L, 4));
        assertEquals(Optional.empty(), ask("shop", join("g", "a", Subscription.of("orders"))));
        bench.topicsBecome(GroupBench.topics(5, Map.of("orders", grown)));
        bench.pass(1_000);
        assertEquals(46, bench.describe().offsets().size());
        assertTrue(bench.forgotten.size() <= 5, bench.forgotten::toString);
    }

    @Test
    void theAbandonedGroupsOfTheLargestUserGiveWayAndThenReadFromTheStart() {
        var created = new Topics.Topic(GroupBench.ORDERS, 4, false, Map.of(), Map.of(), false, Map.of(5L, 0));
        bench.topicsBecome(GroupBench.topics(5, Map.of("orders", created)));
        fill(i -> commit("shop-" + i, NOTE));
        IntFunction<Boolean> fits = i -> ask("bank", commit("bank-" + i, NOTE)).isEmpty();
        int before = (int) IntStream.range(0, 100).takeWhile(fits::apply).count();

        bench.pass(8 * DAY_MILLIS);
        int after = (int) IntStream.range(0, 100).takeWhile(fits::apply).count();
        assertTrue(after > 2 * before, () -> before + " groups, and then " + after);

        bench.failOver();
        bench.pass(30 * DAY_MILLIS);
        var rewound = new GroupId("shop-0");
        var fetch = new GroupRequest.FetchOffsets(rewound, Optional.empty(), Optional.of(List.of(orders(0))), false);
        assertTrue(Objects.requireNonNull(
                        bench.ask(GroupReply.Offsets.class, fetch).offsets().get(orders(0)))
                .isStart());
        assertTrue(bench.ask(GroupReply.Offsets.class, fetch).hasGivenWay());
        assertEquals(Optional.empty(), ask("shop", join("shop-0", "a", Subscription.of("orders"))));
        assertEquals(
                Set.of(orders(0)),
                bench.ask(GroupReply.Offsets.class, fetch).offsets().keySet());
    }

    @Test
    void noOffsetsGoForARequestThatWouldStillNotFit() {
        assertEquals(Optional.empty(), ask("shop", commit("old", "")));
        bench.pass(8 * DAY_MILLIS);
        var names = IntStream.range(0, 1_500).mapToObj(i -> "t".repeat(200) + i).toList();
        assertEquals(0, fill(_ -> join("large", "a", new Subscription(names, Optional.empty()))));
        assertEquals(List.of(), bench.forgotten);
    }

    @Test
    void aLongerRetentionHoldsInAFullShare() {
        bench = new GroupBench(GroupBench.config(BUDGET_BYTES, OptionalLong.of(30 * DAY_MILLIS)), 4);
        fill(i -> commit("shop-" + i, NOTE));
        bench.pass(29 * DAY_MILLIS);
        assertEquals(0, fill(_ -> commit("new", NOTE)));
    }

    @Test
    void groupsWithoutMembersAndOffsetsMakeRoomTheLongestIdleFirst() {
        int groups = fill(i -> {
            if (i > 0) {
                bench.pass(1);
                assertEquals(
                        Optional.empty(),
                        ask("shop", new GroupRequest.Leave(new GroupId("shop-" + (i - 1)), member("a"), 1)));
            }
            return join("shop-" + i, "a", Subscription.of("orders"));
        });
        bench.pass(GroupConfig.FORGETTABLE_IDLE_MILLIS);
        assertEquals(Optional.empty(), ask("shop", commit("new", NOTE)));
        bench.assertRefused(GroupError.UNKNOWN_GROUP, new GroupRequest.DescribeGroup(new GroupId("shop-0")));
        assertInstanceOf(
                GroupReply.Described.class,
                bench.ask(new GroupRequest.DescribeGroup(new GroupId("shop-" + (groups - 1))))
                        .orElseThrow());
    }

    @Test
    void theEndsOfTransactionsTakeAtMostAQuarter() {
        for (int producer = 0; producer < 2_000; producer++) {
            bench.ask(GroupReply.TransactionEnded.class, new GroupRequest.EndTransaction(producer, 1, true));
        }
        assertTrue(loadedBytes() <= BUDGET_BYTES / 4);
        assertOthersWork();
    }

    @Test
    void nothingIsCountedOnceEverythingHasExpired() {
        bench = new GroupBench(GroupBench.config(BUDGET_BYTES, OptionalLong.of(DAY_MILLIS)), 4);
        assertOthersWork();
        assertEquals(
                Optional.empty(),
                ask("shop", commit("bank-tool", "", Optional.of(new GroupRequest.Transaction(7, 1)))));
        bench.ask(GroupReply.TransactionEnded.class, new GroupRequest.EndTransaction(7, 1, true));
        assertTrue(loadedBytes() > 0);
        bench.pass(2 * DAY_MILLIS);
        assertEquals(0, loadedBytes());
    }

    @Test
    void aFullHeapRefusesGrowthRetriablyAndServesWhatExists() {
        assertOthersWork();
        bench.budget.heapIsFull = true;
        bench.failOver();
        for (var growth : List.of(commit("new", ""), join("new", "a", Subscription.of("orders")))) {
            var refused = ask("bank", growth).orElseThrow();
            assertEquals(new GroupReply.Refused(GroupError.BUSY, bench.budget.heapRefusal("bank", 1)), refused);
        }
        bench.pass(60_000);
        assertOthersWork();
        IntFunction<Optional<GroupReply.Refused>> joins =
                i -> ask("bank", join("bank", "m" + i, Subscription.of("orders")));
        assertEquals(
                GroupError.BUSY,
                IntStream.range(0, 10)
                        .mapToObj(joins)
                        .flatMap(Optional::stream)
                        .findFirst()
                        .orElseThrow()
                        .reason());
    }

    @Test
    void aFullHeapStopsNoCommitOfAnExistingOffsetAndNoEnd() {
        assertOthersWork();
        assertEquals(Optional.empty(), ask("bank", commit("tool", "")));
        bench.budget.heapIsFull = true;
        assertEquals(Optional.empty(), ask("bank", commit("tool", NOTE)));
        assertTrue(IntStream.range(0, 100)
                .anyMatch(i -> ask("bank", join("bank", "m" + i, Subscription.of("orders")))
                        .isPresent()));
        assertEquals(Optional.empty(), ask("bank", commit("tool", NOTE, transaction(7))));
        for (var end : List.of(
                new GroupRequest.EndTransaction(7, 1, true),
                new GroupRequest.Leave(new GroupId("bank"), member("a"), 1),
                new GroupRequest.DeleteGroup(new GroupId("tool"), false))) {
            assertEquals(Optional.empty(), ask("bank", end));
        }
    }

    @Test
    void aClassicGroupThatIsNotStoredReturnsWithItsTransactions() {
        var group = GroupBench.GROUP.value();
        assertEquals(Optional.empty(), ask("", commit(group, "")));
        var classic = new ClassicBench(config);
        classic.machine.log.addAll(bench.log);
        classic.machine.failOver();
        var members = IntStream.range(0, 10).mapToObj(i -> "m" + i).toArray(String[]::new);
        var _ = classic.stable(members);
        classic.machine.budget.divisor = 64;
        classic.machine.failOverWithoutMembers();
        var joins = Stream.of(members)
                .map(member -> classic.join(member, ClassicBench.reads("orders")))
                .toList();
        classic.machine.pass(ClassicBench.SESSION_MILLIS);
        int generation = joins.getLast().joined().generation();
        assertEquals("", classic.sync("m0", generation).assignment());
        assertTrue(classic.machine.budget.heldBytes > classic.machine.budget.bytesMax());
        var offset = new GroupRequest.OffsetCommit(orders(0), 2, OptionalInt.empty(), "");
        var commit = new ClassicRequest.Commit(
                GroupBench.GROUP, Optional.of(ClassicBench.ref("m0", generation)), List.of(offset), transaction(7));
        assertEquals(List.of(Optional.empty()), classic.ask(commit).results());
    }

    @Test
    void membersJoinAgainAtABrokerWithLessRoom() {
        int members = fill(i -> join("shop", "old-" + i, Subscription.of("orders")));
        bench.budget.divisor = 16;
        bench.budget.heapIsFull = true;
        bench.failOver();
        bench.pass(120_000);
        assertTrue(bench.budget.heldBytes < 2_000);
        for (int i = 0; i < members; i++) {
            assertEquals(Optional.empty(), ask("shop", join("shop", "new-" + i, Subscription.of("orders"))));
        }
    }

    /// A partition of `__offsets` gets a sixteenth of 10,000 groups, give or take a tenth. A heap of 1 GiB has 128 MiB
    /// for groups, of which a partition gets more than half if its broker leads no other.
    @Test
    @Tag("slow")
    void aPartitionHoldsItsPartOfTenThousandGroups() {
        var large = new GroupBench(GroupBench.withMemory(64 << 20), 50);
        for (int number = 0; number < 700; number++) {
            var group = new GroupId("service-" + number);
            var offsets = IntStream.range(0, 50)
                    .mapToObj(i -> new GroupRequest.OffsetCommit(orders(i), 1, OptionalInt.empty(), ""))
                    .toList();
            var commit = new GroupRequest.CommitOffsets(
                    group, Optional.empty(), offsets, Optional.empty(), Optional.empty());
            var results = large.ask(GroupReply.PartitionResults.class, commit).results();
            assertTrue(results.stream().allMatch(Optional::isEmpty));
            for (int i = 0; i < 10; i++) {
                var join = join(group.value(), new UUID(number, i).toString(), Subscription.of("orders"));
                var _ = large.ask(GroupReply.Membership.class, join);
            }
        }
    }
}
