package io.weirlog.server.mover;

import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.queue.QueueKind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a mover for each coordinator of queues on this broker. It leases dying jobs as a worker would, so it keeps no
/// state: after any failure the lease ends, and the next mover gets the jobs.
final class DeadLetterMovers implements QueueKind.Mover {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterMovers.class);
    private static final String TASK = "dead-letters";
    private static final long BUSY_PAUSE_MILLIS = 200;
    private static final QueueRequest TAKE = new QueueRequest.TakeDying(
            500, DeadLetterCopy.BYTES_MAX, QueueLimits.WAIT_MILLIS_MAX, MoverWrites.TIMEOUT_MILLIS);

    private final DeadLetterCopy.Dependencies shared;
    private final Semaphore turns;
    private final Executor executor;
    private final LogRateLimiter warnings = new LogRateLimiter(3, Duration.ofMinutes(1));

    /// @param turns bounds how many movers have records in memory
    /// @param executor runs blocking tasks
    DeadLetterMovers(DeadLetterCopy.Dependencies shared, Semaphore turns, Executor executor) {
        this.shared = shared;
        this.turns = turns;
        this.executor = executor;
    }

    @Override
    public void serve(Function<QueueRequest, CompletableFuture<Answer<QueueReply>>> coordinator) {
        var _ = coordinator
                .apply(TAKE)
                .thenAcceptAsync(
                        answer -> Scheduler.step(TASK, () -> taken(answer, coordinator), () -> serveLater(coordinator))
                                .run(),
                        executor);
    }

    private void taken(
            Answer<QueueReply> answer, Function<QueueRequest, CompletableFuture<Answer<QueueReply>>> coordinator) {
        switch (answer) {
            case Answer.NotCoordinator<QueueReply>() -> {}
            case Answer.Given<QueueReply>(QueueReply.Dying(var ranges)) -> {
                if (!ranges.isEmpty()) {
                    copy(ranges).forEach(request -> {
                        var _ = coordinator.apply(request);
                    });
                }
                serve(coordinator);
            }
            case Answer.Given<QueueReply> _ -> serveLater(coordinator);
        }
    }

    private void serveLater(Function<QueueRequest, CompletableFuture<Answer<QueueReply>>> coordinator) {
        CompletableFuture.delayedExecutor(BUSY_PAUSE_MILLIS, TimeUnit.MILLISECONDS, executor)
                .execute(Scheduler.step(TASK, () -> serve(coordinator), () -> serveLater(coordinator)));
    }

    /// Returns the reports for the coordinator.
    private List<QueueRequest> copy(List<QueueReply.DyingRange> ranges) {
        turns.acquireUninterruptibly();
        try {
            var result = new DeadLetterCopy(shared).run(ranges);
            result.obstacles().forEach(obstacle -> warn(ranges.getFirst(), obstacle.message()));
            var queue = ranges.getFirst().queue();
            return result.rest().isEmpty()
                    ? List.of()
                    : List.of(
                            new QueueRequest.Settle(queue, result.rest()),
                            new QueueRequest.Obstructed(queue, result.obstacles()));
        } catch (RuntimeException e) {
            warn(ranges.getFirst(), e.toString());
            return List.of();
        } finally {
            turns.release();
        }
    }

    private void warn(QueueReply.DyingRange dying, String why) {
        if (warnings.take(System.nanoTime()).isPresent()) {
            LOG.warn(
                    "dead jobs of queue '{}' cannot be copied to or from topic '{}' yet: {}",
                    dying.queue(),
                    dying.deadTopic(),
                    why);
        }
    }
}
