package io.weirlog.server.transaction;

import static io.weirlog.server.SomeBrokers.relayTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.internal.v1.FindOpenTransactionResponse;
import io.weirlog.internal.v1.ReleaseProducerResponse;
import io.weirlog.record.TransactionMarker;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.coordinator.LoneBroker;
import io.weirlog.server.fixture.LedPartition;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.ErrorReason;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What may happen between the steps of an abort in one partition. `LostMarkerTest` has whole nodes.
@Timeout(60)
class LostMarkersTest {
    private static final long PRODUCER = 50;
    private static final FindOpenTransactionResponse OPEN = FindOpenTransactionResponse.newBuilder()
            .setStartOffset(10)
            .setProducerEpoch(3)
            .setLastTransactionNumber(7)
            .build();

    private final SomeLeaders leaders = new SomeLeaders();

    @AutoClose
    private LoneBroker broker;

    /// A leader that has one transaction open, and a coordinator that does not object.
    private final class Answers implements LostMarkers.Calls {
        private final FindOpenTransactionResponse afterQuestion;
        private final FindOpenTransactionResponse afterFence;
        private FindOpenTransactionResponse now;
        private FindOpenTransactionResponse afterMarker = FindOpenTransactionResponse.newBuilder()
                .setLastTransactionNumber(OPEN.getLastTransactionNumber())
                .build();
        private boolean isFenced;

        Answers(
                FindOpenTransactionResponse first,
                FindOpenTransactionResponse afterQuestion,
                FindOpenTransactionResponse afterFence) {
            this.now = first;
            this.afterQuestion = afterQuestion;
            this.afterFence = afterFence;
        }

        @Override
        public CompletableFuture<FindOpenTransactionResponse> find(TopicPartition partition, long producerId) {
            return CompletableFuture.completedFuture(leaders.written.isEmpty() ? now : afterMarker);
        }

        @Override
        public CompletableFuture<ReleaseProducerResponse> release(
                TopicPartition coordinator, TransactionRequest.Release release) {
            isFenced |= release.fences();
            now = isFenced ? afterFence : afterQuestion;
            return CompletableFuture.completedFuture(ReleaseProducerResponse.getDefaultInstance());
        }
    }

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        broker = new LoneBroker(folder);
        broker.create("orders", 1);
        broker.create(InternalTopics.TRANSACTIONS, 1);
    }

    private CompletableFuture<Void> abort(Answers answers) {
        var request = AbortTransactionRequest.newBuilder()
                .setTopic("orders")
                .setPartition(0)
                .setProducerId(PRODUCER)
                .build();
        return new LostMarkers(broker.topics(), answers, leaders, Runnable::run).abort(request, CallRights.current());
    }

    private static ErrorReason refusal(CompletableFuture<?> answer) {
        var failure = assertThrows(CompletionException.class, answer::join);
        var problem =
                assertInstanceOf(ProblemException.class, failure.getCause()).problem();
        return problem.getReason();
    }

    @Test
    void theLastEpochHasAMarkerToo() {
        var open = OPEN.toBuilder().setProducerEpoch(Producer.EPOCH_MAX).build();
        abort(new Answers(open, open, open)).join();
        assertEquals(
                List.of(new TransactionMarker(PRODUCER, Short.MAX_VALUE, Outcome.ABORT, 7)),
                leaders.written.stream().map(PartitionMarker::marker).toList());
    }

    @Test
    void aProducerWhoseTransactionEndsByItselfIsNotFenced() {
        var next = OPEN.toBuilder().setStartOffset(20).build();
        var answers = new Answers(OPEN, next, next);
        assertEquals(ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN, refusal(abort(answers)));
        assertFalse(answers.isFenced);
        assertEquals(List.of(), leaders.written);
    }

    /// A client that keeps its epoch commits these records with its next transaction.
    @Test
    void recordsThatAreCommittedJustBeforeTheFenceAreNotReportedAsAborted() {
        var answers = new Answers(OPEN, OPEN, FindOpenTransactionResponse.getDefaultInstance());
        assertEquals(ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN, refusal(abort(answers)));
        assertTrue(answers.isFenced);
        assertEquals(List.of(), leaders.written);
    }

    /// The leader answers that it needs the abort marker no more, as it does after writing it.
    @Test
    void aTransactionThatAnotherMarkerEndsAtTheLastMomentIsNotReportedAsAborted() {
        var ended = FindOpenTransactionResponse.newBuilder()
                .setLastTransactionNumber(8)
                .build();
        var answers = new Answers(OPEN, OPEN, OPEN);
        answers.afterMarker = ended;
        assertEquals(ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN, refusal(abort(answers)));
    }

    @Test
    void aLeaderThatMayBeDeposedDoesNotSayWhatIsOpen(@TempDir Path folder) throws Exception {
        try (var relay = relayTo(Optional.empty(), 1);
                var cutOff = new LedPartition(folder, List.of(LedPartition.SELF, LoneBroker.ANOTHER))) {
            var calls = new LostMarkerCalls(cutOff.topics, cutOff.partitions, coordinators(), relay);
            assertEquals(ErrorReason.ERROR_REASON_NO_LEADER, refusal(calls.find(LedPartition.ID, PRODUCER)));
        }
    }

    private Coordinators<TransactionRequest, TransactionReply> coordinators() {
        return broker.coordinate(new TransactionKind(
                SomeConfigs.AMPLE,
                CompletableFuture::new,
                new MarkerWriter(leaders, broker.executor(), broker.timers())));
    }
}
