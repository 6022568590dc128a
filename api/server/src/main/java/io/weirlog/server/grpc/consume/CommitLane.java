package io.weirlog.server.grpc.consume;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.weirlog.common.Futures;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Sends one stream's offset commits in the client's order. Only one request is in flight: otherwise an earlier commit
/// could be retried after a later one and rewind the group. Commits that arrive meanwhile are queued, and merged if
/// they have the same member and epoch and different partitions. Different epochs are never merged, because the epoch
/// shows since when the member owns the partitions. Thread-safe.
final class CommitLane {
    /// Further commits are refused while this many are queued.
    static final int WAITING_MAX = 1_000;

    /// The minimum call timeout, for a commit that has spent its time in the queue.
    static final long CALL_MILLIS_MIN = 50;

    private final Coordinator coordinator;
    private final long callMillisMax;
    private final LongSupplier nanoClock;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private boolean underWay;
    /// The answer to the newest commit.
    private CompletableFuture<?> newest = CompletableFuture.completedFuture(null);

    /// The group's coordinator, on this broker or another.
    @FunctionalInterface
    interface Coordinator {
        /// Answers with a result for each offset, in their order.
        CompletableFuture<CommitOffsetsResponse> commit(CommitOffsetsRequest request, long waitMillisMax);
    }

    private record Waiting(
            CommitOffsetsRequest request, CompletableFuture<CommitOffsetsResponse> answer, long sinceNanos) {}

    private record Partition(ByteString topicId, int number) {}

    /// @param callMillisMax how long a commit may take, the time that it waits for others included
    CommitLane(Coordinator coordinator, long callMillisMax, LongSupplier nanoClock) {
        this.coordinator = coordinator;
        this.callMillisMax = callMillisMax;
        this.nanoClock = nanoClock;
    }

    /// Queues a commit behind all earlier ones. Splits it if it has too many offsets for one request.
    ///
    /// @return empty if too many wait already
    synchronized Optional<CompletableFuture<CommitOffsetsResponse>> commit(CommitOffsetsRequest request) {
        if (waiting.size() >= WAITING_MAX) {
            return Optional.empty();
        }
        var now = nanoClock.getAsLong();
        var parts = parts(request).stream()
                .map(part -> new Waiting(part, new CompletableFuture<>(), now))
                .toList();
        waiting.addAll(parts);
        var answer = answer(parts);
        newest = answer;
        if (!underWay) {
            underWay = true;
            sendNext();
        }
        return Optional.of(answer);
    }

    private static List<CommitOffsetsRequest> parts(CommitOffsetsRequest request) {
        return request.getOffsetsCount() <= GroupConfig.OFFSETS_PER_REQUEST_MAX
                ? List.of(request)
                : Lists.partition(request.getOffsetsList(), GroupConfig.OFFSETS_PER_REQUEST_MAX).stream()
                        .map(offsets -> request.toBuilder()
                                .clearOffsets()
                                .addAllOffsets(offsets)
                                .build())
                        .toList();
    }

    /// Merges the results of the parts in order. Fails if any part fails.
    private static CompletableFuture<CommitOffsetsResponse> answer(List<Waiting> parts) {
        if (parts.size() == 1) {
            return parts.getFirst().answer;
        }
        var answers = parts.stream().map(Waiting::answer).toList();
        return Futures.all(answers).thenApply(all -> {
            var whole = CommitOffsetsResponse.newBuilder();
            all.forEach(whole::mergeFrom);
            return whole.build();
        });
    }

    /// Completes when all commits so far have succeeded or failed.
    synchronized CompletableFuture<Void> settled() {
        return newest.handle((_, _) -> null);
    }

    private void sendNext() {
        var together = takeTogether();
        var merged = together.getFirst().request.toBuilder().clearOffsets();
        together.forEach(one -> merged.addAllOffsets(one.request.getOffsetsList()));
        CompletableFuture<CommitOffsetsResponse> asked;
        try {
            asked = coordinator.commit(merged.build(), millisLeft(together.getFirst()));
        } catch (RuntimeException e) {
            // The node is stopping: nothing that waits can be sent any more.
            together.addAll(waiting);
            waiting.clear();
            underWay = false;
            fail(together, e);
            return;
        }
        var _ = asked.thenAccept(response -> answer(together, response)).whenComplete((_, failure) -> {
            if (failure != null) {
                fail(together, Futures.cause(failure));
            }
            goOn();
        });
    }

    private long millisLeft(Waiting one) {
        var waited = TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - one.sinceNanos);
        return Math.max(CALL_MILLIS_MIN, callMillisMax - waited);
    }

    private static void fail(List<Waiting> together, Throwable cause) {
        together.forEach(one -> one.answer.completeExceptionally(cause));
    }

    private synchronized void goOn() {
        if (waiting.isEmpty()) {
            underWay = false;
        } else {
            sendNext();
        }
    }

    /// Dequeues the first commit and the following ones that can share its request.
    private List<Waiting> takeTogether() {
        List<Waiting> together = new ArrayList<>();
        Set<Partition> partitions = new HashSet<>();
        for (var next = waiting.peek(); next != null; next = waiting.peek()) {
            var more = partitions(next.request);
            if (!together.isEmpty()
                    && (!isOfTheSame(together.getFirst().request, next.request)
                            || partitions.size() + more.size() > GroupConfig.OFFSETS_PER_REQUEST_MAX
                            || more.stream().anyMatch(partitions::contains))) {
                break;
            }
            partitions.addAll(more);
            together.add(waiting.remove());
        }
        return together;
    }

    private static boolean isOfTheSame(CommitOffsetsRequest one, CommitOffsetsRequest other) {
        return one.getMemberId().equals(other.getMemberId()) && one.getMemberEpoch() == other.getMemberEpoch();
    }

    private static List<Partition> partitions(CommitOffsetsRequest request) {
        return request.getOffsetsList().stream()
                .map(offset -> new Partition(offset.getTopicId(), offset.getPartition()))
                .toList();
    }

    private static void answer(List<Waiting> together, CommitOffsetsResponse response) {
        var results = response.getResultsList();
        var expected =
                together.stream().mapToInt(one -> one.request.getOffsetsCount()).sum();
        if (results.size() != expected) {
            throw new IllegalStateException(results.size() + " results of a commit of " + expected + " partitions");
        }
        int from = 0;
        for (var one : together) {
            int to = from + one.request.getOffsetsCount();
            one.answer.complete(response.toBuilder()
                    .clearResults()
                    .addAllResults(results.subList(from, to))
                    .build());
            from = to;
        }
    }
}
