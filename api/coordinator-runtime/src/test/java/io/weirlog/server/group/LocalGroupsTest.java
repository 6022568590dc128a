package io.weirlog.server.group;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.fixture.Await.next;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.Fork;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.AssignorKind;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.CommittedOffset;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupError;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.coordinator.group.MemberMetadata;
import io.weirlog.coordinator.group.Subscription;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.CoordinatorCall;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.server.coordinator.Counters;
import io.weirlog.server.coordinator.HangingDisk;
import io.weirlog.server.coordinator.LoneBroker;
import io.weirlog.server.partition.OpenTransactions;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.OffsetCommit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Groups as callers in the broker's own process ask for them, beside another kind of coordinators.
@Timeout(120)
class LocalGroupsTest {
    private static final Answer<GroupReply> NOBODY = new Answer.NotCoordinator<>();
    private static final Answer<GroupReply> DONE =
            new Answer.Given<>(new GroupReply.PartitionResults(List.of(Optional.empty())));

    private final HangingDisk disk = new HangingDisk();

    @AutoClose
    private LoneBroker broker;

    private LocalGroups groups;
    private TopicPartition read;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        broker = new LoneBroker(folder, disk);
        read = new TopicPartition(broker.create("orders", 1), 0);
        groups = new LocalGroups(
                broker.coordinate(new GroupKind(GroupConfig.DEFAULT)),
                () -> CompletableFuture.completedFuture(Optional.empty()),
                new TransactionConfirmations(OpenTransactions.NONE, broker.topics(), CompletableFuture::new),
                _ -> new CompletableFuture<>());
    }

    @AfterEach
    void recover() {
        disk.recover();
    }

    private Answer<GroupReply> once(GroupRequest request) {
        return groups.ask(request).orTimeout(30, TimeUnit.SECONDS).join();
    }

    /// As soon as the coordinators are loaded.
    private Answer<GroupReply> ask(GroupRequest request) {
        var answer = new AtomicReference<>(NOBODY);
        await(() -> {
            answer.set(once(request));
            return !(answer.get() instanceof Answer.Given<GroupReply>(GroupReply.Refused(var reason, var _))
                    && reason == GroupError.COORDINATOR_LOADING);
        });
        return answer.get();
    }

    private Answer<GroupReply> commit(String group, long offset) {
        return ask(commitOf(group, offset, ""));
    }

    private GroupRequest commitOf(String group, long offset, String note) {
        return new GroupRequest.CommitOffsets(
                new GroupId(group),
                Optional.empty(),
                List.of(new GroupRequest.OffsetCommit(read, offset, OptionalInt.empty(), note)),
                Optional.empty());
    }

    private OptionalLong committed(String group) {
        var reply = ask(new GroupRequest.FetchOffsets(new GroupId(group), Optional.empty(), Optional.empty(), false));
        return reply instanceof Answer.Given<GroupReply>(GroupReply.Offsets(var offsets, var _))
                ? offsets.values().stream()
                        .mapToLong(CommittedOffset::nextOffset)
                        .findFirst()
                : OptionalLong.empty();
    }

    private List<String> listed(String after, int countMax) {
        var reply = ask(new GroupRequest.ListGroups(after, countMax));
        return reply instanceof Answer.Given<GroupReply>(GroupReply.Listed(var found))
                ? found.stream().map(group -> group.group().value()).toList()
                : List.of("not listed: " + reply);
    }

    /// Returns the answers to a hundred commits that arrive while another one is written, and to that one.
    private List<Answer<GroupReply>> commitsBehindAnAppend(String note) throws InterruptedException {
        assertEquals(DONE, commit("readers", 0));
        disk.hang();
        var asked = new ArrayList<>(List.of(groups.ask(commitOf("readers", 0, note))));
        next(disk.stalled);
        broker.faults().appenders.clear();
        for (int offset = 1; offset <= 100; offset++) {
            asked.add(groups.ask(commitOf("readers", offset, note)));
        }
        disk.recover();
        return asked.stream().map(CompletableFuture::join).toList();
    }

    /// Returns how many appends those hundred commits take.
    private int appendsOfCommits(String note) throws InterruptedException {
        broker.create(OffsetsTopic.NAME, 1);
        // A coordinator refuses commits once an append has hung for two seconds, as it may on a busy machine.
        var stuck = new Answer.Given<>(new GroupKind(GroupConfig.DEFAULT).cannotCommit());
        var answers = new AtomicReference<List<Answer<GroupReply>>>(List.of());
        await(() -> {
            answers.set(commitsBehindAnAppend(note));
            return !answers.get().contains(stuck);
        });
        answers.get().forEach(answer -> assertEquals(DONE, answer));
        int appends = broker.faults().appenders.size();
        broker.elect(OffsetsTopic.NAME, LoneBroker.SELF);
        assertEquals(OptionalLong.of(100), committed("readers"));
        return appends;
    }

    @Test
    void commitsShareTheNextAppend() throws InterruptedException {
        assertEquals(1, appendsOfCommits(""));
    }

    @Test
    void commitsThatWaitForAnAppendAreBoundedInBytes() throws InterruptedException {
        assertEquals(2, appendsOfCommits("n".repeat(GroupConfig.NOTE_BYTES_MAX)));
    }

    @Test
    void onlyTheCoordinatorsBrokerAnswers() {
        assertEquals(NOBODY, commit("readers", 7), "there is no topic for groups");
        broker.create(OffsetsTopic.NAME, 4);
        assertEquals(DONE, commit("readers", 7));
        assertEquals(OptionalLong.of(7), committed("readers"));
        broker.elect(OffsetsTopic.NAME, LoneBroker.ANOTHER);
        assertEquals(NOBODY, once(new GroupRequest.DescribeGroup(new GroupId("readers"))));
        broker.elect(OffsetsTopic.NAME, LoneBroker.SELF);
        assertEquals(OptionalLong.of(7), committed("readers"));
    }

    private GroupReply given(GroupRequest request) {
        return switch (ask(request)) {
            case Answer.Given<GroupReply>(var reply) -> reply;
            case Answer.NotCoordinator<GroupReply>() -> throw new AssertionError("the coordinator is not here");
        };
    }

    /// Before it is told that its offsets are beyond the log's end.
    @Test
    void aMemberIsOneWhateverTransactionsHavePending() {
        broker.create(OffsetsTopic.NAME, 1);
        var group = new GroupId("readers");
        var pending = new GroupRequest.CommitOffsets(
                group,
                Optional.empty(),
                List.of(new GroupRequest.OffsetCommit(read, 7, OptionalInt.empty(), "")),
                Optional.empty(),
                Optional.of(new GroupRequest.Transaction(3, 1)));
        assertEquals(DONE, ask(pending));
        var metadata = new MemberMetadata(
                Optional.empty(), "test", "", Subscription.of("orders"), 10_000, 20_000, AssignorKind.STICKY);
        var member = assertInstanceOf(
                GroupReply.Membership.class, given(new GroupRequest.Join(group, new MemberId("m"), metadata)));
        var commit = CommitOffsetsRequest.newBuilder()
                .setGroupId("readers")
                .setMemberId("m")
                .setMemberEpoch(member.epoch())
                .addOffsets(OffsetCommit.newBuilder().setTopic("orders").setNextOffset(99));
        var check = GroupRequests.memberCheck(commit.build());
        var read = (CoordinatorCall.Read.Request<GroupRequest>)
                GroupRequests.fetchOffsets(check, broker.topics().image());
        assertInstanceOf(GroupReply.Offsets.class, given(read.request()));
    }

    /// The member stands at 30 in the log that is given up, and reads on in the kept one.
    @Test
    void aCommitDoesNotOvertakeAFork() {
        broker.create(OffsetsTopic.NAME, 1);
        assertEquals(DONE, commit("readers", 30));
        var group = new GroupId("readers");
        var metadata = new MemberMetadata(
                Optional.empty(), "test", "", Subscription.of("orders"), 100_000, 200_000, AssignorKind.STICKY);
        var member = assertInstanceOf(
                GroupReply.Membership.class, given(new GroupRequest.Join(group, new MemberId("m"), metadata)));
        broker.forkUnheard("orders", new Fork(10, 50, Map.of(4, 40L)));

        var commit = new GroupRequest.CommitOffsets(
                group,
                Optional.of(new GroupRequest.MemberRef(member.member(), member.epoch())),
                List.of(new GroupRequest.OffsetCommit(read, 35, OptionalInt.of(4), "")),
                Optional.empty());
        var early = once(commit);
        broker.tellCoordinators();
        var late = given(commit);
        assertEquals(OptionalLong.of(10), committed("readers"), () -> early + ", " + late);
    }

    @Test
    void aBrokerThatLacksAnAddedPartitionDoesNotSayThatItHasNoOffset() {
        broker.create(OffsetsTopic.NAME, 1);
        assertEquals(DONE, commit("readers", 7));
        broker.growUnheard("orders");
        var added = List.of(new TopicPartition(read.topicId(), 1));
        var fetch = new GroupRequest.FetchOffsets(new GroupId("readers"), Optional.empty(), Optional.of(added), false);

        var early = assertInstanceOf(Answer.Given.class, once(fetch)).reply();
        assertEquals(
                GroupError.COORDINATOR_LOADING,
                assertInstanceOf(GroupReply.Refused.class, early).reason());
        broker.tellCoordinators();
        assertInstanceOf(GroupReply.Offsets.class, given(fetch));
    }

    @Test
    void aListHasTheGroupsOfAllPartitionsHere() {
        assertEquals(List.of(), listed("", 10));
        broker.create(OffsetsTopic.NAME, 4);
        var names = IntStream.range(0, 20).mapToObj("group-%02d"::formatted).toList();
        names.forEach(name -> assertEquals(DONE, commit(name, 1)));
        assertEquals(names, listed("", Integer.MAX_VALUE));
        assertEquals(names.subList(3, 8), listed("group-02", 5));
        assertEquals(List.of(), listed("", -1));
    }

    @Test
    void groupsLiveBesideAnotherKind() {
        var counters = broker.coordinate(new Counters(new CoordinatorTopic("__counters", 1, Map.of())));
        broker.create("__counters", 1);
        broker.create(OffsetsTopic.NAME, 4);
        assertEquals(DONE, commit("readers", 7));
        await(() -> counters.ask("readers", new Counters.Add("readers", 1)).join()
                instanceof Answer.Given<Counters.Reply>(Counters.Total _));
        broker.elect("__counters", LoneBroker.ANOTHER);
        assertEquals(
                new Answer.NotCoordinator<>(),
                counters.ask("readers", new Counters.Add("readers", 1)).join());
        assertEquals(OptionalLong.of(7), committed("readers"));
    }
}
