package io.weirlog.server.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.BatchCheckResult;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.server.SomeBrokers;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.wire.ReceivedPayload;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Batches of a protocol that knows nothing of gRPC. Whatever becomes of one, its memory is given back once.
@Timeout(60)
class BatchAppendsTest {
    private static final long MUCH_FREE = 1L << 40;
    private static final Optional<ClientIdentity> PEER =
            Optional.of(ClientIdentity.at("test", Optional.of(new InetSocketAddress("10.0.0.1", 1))));

    private final RequestMemory memory = new RequestMemory(10_000, 5_000);
    private final AtomicInteger given = new AtomicInteger();
    private final AtomicInteger givenBack = new AtomicInteger();

    @TempDir
    private Path folder;

    @AfterEach
    void allMemoryIsGivenBack() {
        assertEquals(0, memory.bytesInUse());
        assertEquals(given.get(), givenBack.get());
    }

    private LedPartition led() throws Exception {
        return new LedPartition(folder, List.of(LedPartition.SELF));
    }

    private static RecordBatchBuilder batch(long... timesMillis) {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        for (var time : timesMillis) {
            builder.append(time, null, new byte[100], List.of());
        }
        return builder;
    }

    private BatchAppend append(TopicPartition id, ByteBuffer batch, Optional<Offset> expected) {
        given.incrementAndGet();
        return SomeBrokers.append(
                id,
                ReceivedPayload.of(batch, givenBack::incrementAndGet),
                expected,
                System.nanoTime() + TimeUnit.SECONDS.toNanos(20),
                PEER);
    }

    private static AppendResult outcome(BatchAppends appends, BatchAppend append) throws Exception {
        var outcome = new CompletableFuture<AppendResult>();
        appends.admitAndAppend(append, outcome::complete);
        return outcome.get(20, TimeUnit.SECONDS);
    }

    private AppendRefusal refusal(BatchAppends appends, ByteBuffer batch) throws Exception {
        var outcome = outcome(appends, append(LedPartition.ID, batch, Optional.empty()));
        return assertInstanceOf(AppendResult.NotAppended.class, outcome).refusal();
    }

    @Test
    void aBatchGoesIntoTheLogWhereItsWriterExpects() throws Exception {
        try (var led = led()) {
            var appends = led.appends(memory, MUCH_FREE);
            for (var base : new Offset[] {Offset.ZERO, new Offset(2)}) {
                var append = append(LedPartition.ID, batch(1, 2).build(), Optional.of(base));
                var appended = assertInstanceOf(AppendResult.Appended.class, outcome(appends, append));
                assertEquals(base, appended.baseOffset());
                assertEquals(2, appended.recordCount());
            }
            var late = append(LedPartition.ID, batch(1).build(), Optional.of(Offset.ZERO));
            assertEquals(
                    new AppendResult.NotAppended(new AppendRefusal.UnexpectedOffset(Offset.ZERO, new Offset(4))),
                    outcome(appends, late));
        }
    }

    /// Another broker may lead by now, and have another end: only that one may say that the offset is wrong.
    @Test
    void aLeaderThatCannotProveItDoesNotJudgeItsLog() throws Exception {
        try (var led = new LedPartition(folder, List.of(LedPartition.SELF, new BrokerId(2)))) {
            var append = append(LedPartition.ID, batch(1).build(), Optional.of(new Offset(7)));
            var refused =
                    assertInstanceOf(AppendResult.NotAppended.class, outcome(led.appends(memory, MUCH_FREE), append));
            assertInstanceOf(AppendRefusal.NotLeader.class, refused.refusal());
        }
    }

    @Test
    void aRecordThatTheTopicDoesNotTakeIsNamed() throws Exception {
        try (var led = led()) {
            var appends = led.appends(memory, MUCH_FREE);
            var farAhead = System.currentTimeMillis() + TimeUnit.DAYS.toMillis(1000);
            var invalid = assertInstanceOf(
                            AppendRefusal.InvalidBatch.class,
                            refusal(appends, batch(1, 2, farAhead).build()))
                    .verdict();
            assertEquals(BatchCheckResult.Reason.WRONG_TIMESTAMP, invalid.reason());
            assertEquals(
                    List.of(2),
                    invalid.records().stream()
                            .map(BatchCheckResult.WrongRecord::index)
                            .toList());

            var cut = batch(1).build();
            cut.limit(cut.limit() - 1);
            var whole = assertInstanceOf(AppendRefusal.InvalidBatch.class, refusal(appends, cut))
                    .verdict();
            assertEquals(BatchCheckResult.Reason.WRONG_LENGTH, whole.reason());
            assertEquals(List.of(), whole.records());
        }
    }

    @Test
    void aPartitionThatIsNotThereTakesNothing() throws Exception {
        try (var led = led()) {
            var appends = led.appends(memory, MUCH_FREE);
            var otherTopic = new TopicPartition(new TopicId(new UUID(9, 9)), 0);
            var otherNumber = new TopicPartition(LedPartition.ID.topicId(), 1);
            for (var id : List.of(otherTopic, otherNumber)) {
                assertEquals(
                        new AppendResult.NotAppended(new AppendRefusal.UnknownPartition()),
                        outcome(appends, append(id, batch(1).build(), Optional.empty())));
            }
        }
    }

    @Test
    void onlyAProtocolWithAWordForItRefusesWhatTheMemoryHasNoRoomFor() throws Exception {
        try (var led = led()) {
            var appends = led.appends(memory, MUCH_FREE);
            memory.take(PEER, 4_990);
            assertEquals(
                    refused(new AppendRefusal.Overloaded(
                            "memory for requests from one address (request.memory.percent.per.address)")),
                    appends.admit(append()));
            assertInstanceOf(AppendResult.Appended.class, outcome(appends, append()));
            memory.release(PEER, 4_990);
            memory.take(Optional.empty(), 9_990);
            assertEquals(
                    refused(new AppendRefusal.Overloaded("memory for requests (request.memory.bytes)")),
                    appends.admit(append()));
            assertInstanceOf(AppendResult.Appended.class, outcome(appends, append()));
            memory.release(Optional.empty(), 9_990);
        }
    }

    private static BatchAppends.Admission refused(AppendRefusal refusal) {
        return new BatchAppends.Admission.Refused(refusal);
    }

    private BatchAppend append() {
        return append(LedPartition.ID, batch(1).build(), Optional.empty());
    }

    @Test
    void theLastOfADiskIsNotForProducers() throws Exception {
        try (var led = led()) {
            assertEquals(new AppendRefusal.DiskFull(100), refusal(led.appends(memory, 99), batch(1).build()));
        }
    }
}
