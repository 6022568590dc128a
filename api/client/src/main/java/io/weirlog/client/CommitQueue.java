package io.weirlog.client;

import io.weirlog.v1.Commit;
import io.weirlog.v1.CommitPosition;
import io.weirlog.v1.Committed;
import io.weirlog.v1.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Queues a stream's commits and keeps only one in flight, so that a delayed commit never overwrites a newer one.
/// Waiting requests are merged into one commit with the newest position of each partition. Pure.
final class CommitQueue {
    /// The broker's limit for one request.
    private static final int POSITIONS_MAX = 10_000;

    private final List<Request> waiting = new ArrayList<>();
    private List<Request> underway = List.of();
    private long lastId;
    private int attempts;
    private boolean pausing;

    /// @param untilNanos the deadline for retries after transient errors
    record Request(List<CommitPosition> positions, long untilNanos, CompletableFuture<Void> done) {}

    /// The action that a commit response requires.
    sealed interface Result {}

    /// These requests are complete.
    record Over(List<Request> requests, Optional<Problem> problem) implements Result {}

    /// The commit must be retried: call [#resume] after the delay.
    record Again(long delayMillis) implements Result {}

    /// The response does not match a commit in flight.
    record Nothing() implements Result {}

    void add(Request request) {
        waiting.add(request);
    }

    /// Returns the next commit to send, if any.
    Optional<Commit> next() {
        if (!underway.isEmpty() || waiting.isEmpty() || pausing) {
            return Optional.empty();
        }
        var positions = new LinkedHashMap<Integer, CommitPosition>();
        var taken = 0;
        for (var request : waiting) {
            if (taken > 0 && positions.size() + request.positions().size() > POSITIONS_MAX) {
                break;
            }
            request.positions().forEach(position -> positions.put(position.getAssignment(), position));
            taken++;
        }
        var batch = waiting.subList(0, taken);
        underway = List.copyOf(batch);
        batch.clear();
        return Optional.of(Commit.newBuilder()
                .setCommitId(++lastId)
                .addAllPositions(positions.values())
                .build());
    }

    /// @param jitter a random value in [0, 1) that spreads the retries of many clients
    Result answered(Committed answer, long nowNanos, double jitter) {
        if (underway.isEmpty() || answer.getCommitId() != lastId) {
            return new Nothing();
        }
        var requests = underway;
        underway = List.of();
        var passes = answer.hasProblem() && ReconnectingStream.isRetriable(answer.getProblem(), attempts + 1);
        if (passes && requests.stream().anyMatch(request -> nowNanos - request.untilNanos() < 0)) {
            waiting.addAll(0, requests);
            pausing = true;
            attempts++;
            return new Again(RetryPolicy.DEFAULT.delayMillis(attempts, jitter));
        }
        attempts = 0;
        return new Over(requests, answer.hasProblem() ? Optional.of(answer.getProblem()) : Optional.empty());
    }

    /// Ends the retry backoff.
    void resume() {
        pausing = false;
    }

    /// Removes and returns all pending requests when the stream ends.
    List<Request> end() {
        var all = new ArrayList<>(underway);
        all.addAll(waiting);
        waiting.clear();
        underway = List.of();
        pausing = false;
        attempts = 0;
        return all;
    }
}
