package io.weirlog.coordinator.transaction;

import static io.weirlog.coordinator.transaction.TransactionRequest.PauseCommits.Step.AWAIT;
import static io.weirlog.coordinator.transaction.TransactionRequest.PauseCommits.Step.HOLD;
import static io.weirlog.coordinator.transaction.TransactionRequest.PauseCommits.Step.RELEASE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.transaction.TransactionReply.Done;
import io.weirlog.coordinator.transaction.TransactionRequest.PauseCommits;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// How a coordinator holds back commits for a snapshot.
class CommitPauseTest {
    private final TransactionBench bench = new TransactionBench();

    private static PauseCommits step(PauseCommits.Step step) {
        return new PauseCommits(new UUID(0, 1), step, false);
    }

    /// Ends a transaction, and returns the request for its markers.
    private RequestNumber end(Outcome outcome) {
        var producer = bench.init();
        bench.write(producer, 1);
        var _ = bench.ask(TransactionReply.Ended.class, TransactionBench.end(producer, outcome));
        return bench.send(new TransactionRequest.TakeEndings());
    }

    /// Asks for a commit without waiting for its markers, as Kafka's clients do.
    private RequestNumber commit() {
        var producer = bench.init();
        bench.write(producer, 1);
        return bench.send(TransactionBench.end(producer, Outcome.COMMIT));
    }

    @Test
    void aHoldIsAnsweredOnceTheEarlierCommitsHaveTheirMarkers() {
        var _ = end(Outcome.COMMIT);
        bench.failOver();
        var hold = bench.send(step(HOLD));
        assertEquals(Optional.empty(), bench.reply(hold));

        assertEquals(1, bench.writeMarkers().size());

        assertEquals(Optional.of(new Done()), bench.reply(hold));
    }

    @Test
    void aLaterCommitGetsItsAnswerAndItsMarkersOnlyAfterTheRelease() {
        var _ = bench.ask(Done.class, step(HOLD));
        var commit = commit();
        var markers = bench.send(new TransactionRequest.TakeEndings());
        assertEquals(TransactionError.BUSY, bench.refusal(new PauseCommits(new UUID(0, 2), RELEASE, false)));
        assertEquals(Optional.empty(), bench.reply(commit));
        assertEquals(Optional.empty(), bench.reply(markers));

        var _ = bench.ask(Done.class, step(RELEASE));

        assertInstanceOf(TransactionReply.Ended.class, bench.reply(commit).orElseThrow());
        assertTrue(bench.reply(markers).isPresent());
    }

    @Test
    void neitherAnAbortNorAMereWaitDelaysMarkers() {
        var _ = bench.ask(Done.class, step(HOLD));
        assertTrue(bench.reply(end(Outcome.ABORT)).isPresent());
        bench.failOver();
        bench.writeMarkers();

        var _ = bench.ask(Done.class, step(AWAIT));
        assertTrue(bench.reply(end(Outcome.COMMIT)).isPresent());
    }

    @Test
    void aForgottenHoldEndsByItselfAndIsFollowedByARest() {
        var _ = bench.ask(Done.class, step(HOLD));
        var commit = commit();

        bench.pass(CommitPause.DELAY_MILLIS_MAX);

        assertInstanceOf(TransactionReply.Ended.class, bench.reply(commit).orElseThrow());
        assertEquals(TransactionError.BUSY, bench.refusal(step(RELEASE)));
        bench.pass(CommitPause.REST_FACTOR * CommitPause.DELAY_MILLIS_MAX - 1);
        assertEquals(TransactionError.BUSY, bench.refusal(step(HOLD)));
        bench.pass(1);
        assertEquals(Optional.empty(), bench.reply(bench.send(step(HOLD))));
    }

    @Test
    void noRestDelaysTheLastSnapshotOfADemotedSite() {
        var _ = bench.ask(Done.class, step(HOLD));
        var _ = commit();
        bench.pass(CommitPause.DELAY_MILLIS_MAX);
        bench.writeMarkers();
        assertEquals(TransactionError.BUSY, bench.refusal(step(AWAIT)));

        for (var step : PauseCommits.Step.values()) {
            var _ = bench.ask(Done.class, new PauseCommits(new UUID(0, 2), step, true));
        }
    }

    @Test
    void anotherCoordinatorVouchesForNoHold() {
        var _ = bench.ask(Done.class, step(HOLD));
        bench.failOver();
        assertEquals(TransactionError.BUSY, bench.refusal(step(RELEASE)));
    }
}
