package io.weirlog.client;

import io.weirlog.v1.ConsumeResponse;
import io.weirlog.wire.Framed;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Merges the messages of a member's streams. They take turns, but revocations and the end of the group's stream go
/// before all records. Used by the consumer's thread.
final class GroupInbox {
    private final ReconnectingStream home;
    private final CreditWindow homeCredit;
    private final GroupRoutes routes;
    private final Semaphore arrivals;
    private final BooleanSupplier hasNews;
    /// The credit of the stream from which the last message came.
    private CreditWindow lastCredit;

    private int turn;

    /// @param arrivals gets a permit for each event of any stream
    /// @param hasNews whether the caller must act before it gets another message
    GroupInbox(
            ReconnectingStream home,
            CreditWindow homeCredit,
            GroupRoutes routes,
            Semaphore arrivals,
            BooleanSupplier hasNews) {
        this.home = home;
        this.homeCredit = homeCredit;
        this.routes = routes;
        this.arrivals = arrivals;
        this.hasNews = hasNews;
        this.lastCredit = homeCredit;
    }

    /// Returns the next message, which the caller must close. It may return empty before the timeout.
    Optional<Framed<ConsumeResponse>> next(long timeoutNanos) throws InterruptedException {
        arrivals.drainPermits();
        routes.update();
        if (routes.isEmpty()) {
            return fromHome(timeoutNanos);
        }
        var next = home.hasControl() ? fromHome(0) : Optional.<Framed<ConsumeResponse>>empty();
        var streams = routes.streams();
        for (var i = 0; i <= streams.size() && next.isEmpty() && !hasNews.getAsBoolean(); i++) {
            turn = (turn + 1) % (streams.size() + 1);
            if (turn == streams.size()) {
                next = fromHome(0);
            } else {
                lastCredit = streams.get(turn).credit();
                next = streams.get(turn).next();
            }
        }
        if (next.isEmpty() && timeoutNanos > 0 && !hasNews.getAsBoolean()) {
            var unused = arrivals.tryAcquire(Math.min(timeoutNanos, routes.updateInNanos()), TimeUnit.NANOSECONDS);
        }
        return next;
    }

    /// Skips the messages about partitions that have left the group's stream since.
    private Optional<Framed<ConsumeResponse>> fromHome(long timeoutNanos) throws InterruptedException {
        lastCredit = homeCredit;
        var next = home.next(timeoutNanos);
        while (next.isPresent() && !routes.isHome(assignment(next.get().message()))) {
            done(
                    next.get().message().getBatch().getRecordCount(),
                    next.get().payload().length());
            next.get().close();
            home.replenish(homeCredit);
            next = home.next(0);
        }
        return next;
    }

    private static int assignment(ConsumeResponse message) {
        if (message.hasBatch()) {
            return message.getBatch().getAssignment();
        }
        return message.hasProblem()
                ? message.getProblem().getAssignment()
                : message.getEndOfPartition().getAssignment();
    }

    /// Returns the credit of the last message.
    void done(int records, int bytes) {
        lastCredit.done(records, bytes);
    }
}
