package io.weirlog.server.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.HeldAnswers;
import io.weirlog.coordinator.KeyedRecord;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PendingAnswersTest {
    private static final LeaderEpoch EPOCH = new LeaderEpoch(3);
    private static final Answer<String> DONE = new Answer.Given<>("done");
    private static final Answer<String> NOBODY = new Answer.NotCoordinator<>();

    /// Whether this broker leads still: asked, and to be answered by the test.
    private final Deque<CompletableFuture<Boolean>> questions = new ArrayDeque<>();

    private final PendingAnswers<String> answers =
            new PendingAnswers<>(new HeldAnswers<>(EPOCH, new Offset(10)), () -> {
                questions.add(new CompletableFuture<>());
                return questions.getLast();
            });

    private CompletableFuture<Answer<String>> ask(List<List<KeyedRecord>> parts) {
        var answer = new CompletableFuture<Answer<String>>();
        var number = answers.await(answer::complete);
        answers.hold(new Decision<>(parts, List.of(new Decision.Reply<>(number, "done"))));
        return answer;
    }

    /// A coordinator that was paused, and deposed meanwhile, would tell an old state.
    @Test
    void whatOnlyShowsTheStateIsToldByAConfirmedLeaderOnly() {
        answers.committed(EPOCH, new Offset(10));
        var shown = ask(List.of());
        var shownByNobody = ask(List.of());
        assertFalse(shown.isDone());
        questions.removeFirst().complete(true);
        assertEquals(DONE, shown.join());
        questions.removeFirst().complete(false);
        assertEquals(NOBODY, shownByNobody.join(), "another coordinator has to be asked");
    }

    /// Nobody takes it back, and whoever carries it out must hear of it while no leader can prove to be one.
    @Test
    void whatIsDecidedNeedsNoConfirmedLeader() {
        var answer = new CompletableFuture<Answer<String>>();
        answers.hold(new Decision<>(
                List.of(),
                List.of(new Decision.Reply<>(answers.await(answer::complete), "done", Decision.Basis.DECIDED))));
        assertFalse(answer.isDone(), "it is not committed yet");
        answers.committed(EPOCH, new Offset(10));
        assertEquals(DONE, answer.join());
        assertEquals(0, questions.size());
    }

    @Test
    void aCommitOfItsOwnRecordsConfirmsTheLeader() {
        answers.committed(EPOCH, new Offset(10));
        answers.appended(new Offset(11));
        var stored = ask(List.of(List.of(new KeyedRecord(ByteString.copyFromUtf8("key"), Optional.empty()))));
        answers.committed(new LeaderEpoch(4), new Offset(50));
        assertFalse(stored.isDone(), "a later leader's records may lie there");
        answers.committed(EPOCH, new Offset(11));
        assertEquals(DONE, stored.join());
        assertEquals(0, questions.size());
    }

    /// Members of a classic group must not take their coordinator for dead while its records wait for replicas.
    @Test
    void whatRestsOnNoRecordsDoesNotWaitForThem() {
        var stored = ask(List.of());
        var answer = new CompletableFuture<Answer<String>>();
        answers.hold(new Decision<>(
                List.of(), List.of(new Decision.Reply<>(answers.await(answer::complete), "done", false))));
        questions.removeFirst().complete(true);
        assertEquals(DONE, answer.join());
        assertFalse(stored.isDone());
    }

    @Test
    void whoWaitsWhenTheCoordinatorEndsIsToldToAskAgain() {
        var early = ask(List.of());
        answers.committed(EPOCH, new Offset(10));
        var late = ask(List.of());
        answers.giveUp();
        questions.forEach(question -> question.complete(true));
        assertEquals(NOBODY, early.join());
        assertEquals(NOBODY, late.join());
    }
}
