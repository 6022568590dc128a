package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.RebalanceListener;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What a group consumer commits when it is closed; each test has a topic of 20 records, and a group of that name.
@Timeout(60)
class GroupConsumerCloseTest {
    private static final Duration STEP = Duration.ofMillis(20);

    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private final TestNode node = SHARED.get();
    private String topic = "";

    @BeforeEach
    void write(TestInfo test) {
        topic = SHARED.name(test.getTestMethod().orElseThrow().getName());
        node.create(topic, 1);
        node.write(topic, 0, 0, 20);
    }

    private GroupConsumer consumer(GroupOptions.Builder options) {
        return node.client()
                .groupConsumer(options.topic(topic).maxPollRecords(5).build());
    }

    private GroupOptions.Builder options() {
        return GroupOptions.builder(topic);
    }

    private PartitionRef partition() {
        return new PartitionRef(topic, 0);
    }

    /// The values of one poll.
    private static List<String> read(GroupConsumer consumer) {
        var read = new ArrayList<ConsumerRecord>();
        await(() -> read.addAll(consumer.poll(STEP)));
        return read.stream().map(record -> record.valueText().orElseThrow()).toList();
    }

    private long committed() {
        var position = node.client().groups().committed(topic).get(partition());
        return position == null ? 0 : position.nextOffset();
    }

    private static void onAnotherThread(Runnable action) throws InterruptedException {
        Thread.ofPlatform().start(action).join();
    }

    /// As a shutdown hook does while the program is at work on what it has polled.
    @Test
    void aCloseByAnotherThreadLeavesTheLastPollToOthers() throws Exception {
        var consumer = consumer(options());
        assertEquals("0", read(consumer).getFirst());
        assertEquals("5", read(consumer).getFirst());
        onAnotherThread(consumer::close);
        assertEquals(5, committed(), "the second poll's records may never be dealt with");
        try (var next = consumer(options())) {
            assertEquals("5", read(next).getFirst());
        }
    }

    @Test
    void aListenerThatCommitsDoesNotKnowEither() throws Exception {
        var listener = new RebalanceListener() {
            @Override
            public void onRevoked(GroupConsumer consumer, Set<PartitionRef> partitions) {
                consumer.commit();
            }
        };
        var consumer = consumer(options().manualCommits().listener(listener));
        assertEquals(5, read(consumer).size());
        onAnotherThread(consumer::close);
        assertEquals(0, committed());
    }

    @Test
    void whatWasCommittedByHandIsNotTakenBack() throws Exception {
        var consumer = consumer(options());
        assertEquals(5, read(consumer).size());
        consumer.commit(Map.of(partition(), GroupPosition.of(3)));
        onAnotherThread(consumer::close);
        assertEquals(3, committed());
    }

    /// One beyond the end of the log, asked for just before the consumer goes.
    @Test
    void aRefusedCommitIsToldThoughTheConsumerCloses() {
        CompletableFuture<Void> commit;
        try (var consumer = consumer(options().manualCommits())) {
            assertEquals(5, read(consumer).size());
            commit = consumer.commitAsync(Map.of(partition(), GroupPosition.of(1_000)));
        }
        var failure = assertThrows(
                CompletionException.class,
                () -> commit.orTimeout(10, TimeUnit.SECONDS).join());
        var cause = assertInstanceOf(WeirlogException.class, failure.getCause());
        assertEquals(ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE, cause.reason());
        assertEquals(0, committed());
    }

    /// Though nobody has committed anything.
    @Test
    void aGroupThatBeganAtTheEndMissesNothingWhileItIsAway() {
        try (var consumer = consumer(options().manualCommits().start(StartAt.latest()))) {
            await(() -> {
                consumer.poll(STEP);
                return consumer.caughtUp();
            });
        }
        node.write(topic, 0, 20, 25);
        var group = node.groups()
                .describeGroup(
                        DescribeGroupRequest.newBuilder().setGroupId(topic).build());
        assertEquals(5, group.getOffsets(0).getLagRecords());
        try (var consumer = consumer(options().start(StartAt.latest()))) {
            assertEquals(List.of("20", "21", "22", "23", "24"), read(consumer));
        }
    }

    @Test
    void aProcessorTellsThatItHasEndedWhateverItsListenerThrows() {
        var listener = new RebalanceListener() {
            @Override
            public void onRevoked(GroupConsumer consumer, Set<PartitionRef> partitions) {
                throw new AssertionError("a listener's mistake");
            }
        };
        var mistake = new IllegalStateException("a handler's mistake");
        try (var processor = node.client()
                .process(options().topic(topic).listener(listener).build(), (records, consumer) -> {
                    throw mistake;
                })) {
            var failure = assertThrows(
                    CompletionException.class,
                    () -> processor.ended().orTimeout(10, TimeUnit.SECONDS).join());
            assertSame(mistake, failure.getCause());
        }
    }

    @Test
    void theThreadThatPolledHasDealtWithAll() {
        try (var consumer = consumer(options())) {
            assertEquals(5, read(consumer).size());
        }
        assertEquals(5, committed());
    }
}
