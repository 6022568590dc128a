package io.weirlog.metadata.quorum;

import io.weirlog.metadata.Dispatcher;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.QuorumRoleListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the member's role for waiting threads and listeners. Listeners run on a dedicated thread, so that none can
/// delay an election.
final class RoleStatus implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RoleStatus.class);

    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final Dispatcher dispatcher = new Dispatcher("metadata-roles", this::takeDue);
    private QuorumRole role = new QuorumRole.Searching();

    private static final class Subscriber {
        final QuorumRoleListener listener;

        @Nullable
        QuorumRole told;

        Subscriber(QuorumRoleListener listener) {
            this.listener = listener;
        }
    }

    RoleStatus() {
        dispatcher.start();
    }

    CompletableFuture<Throwable> failure() {
        return failure;
    }

    MetadataFeed.Subscription subscribe(QuorumRoleListener listener) {
        var subscriber = new Subscriber(listener);
        dispatcher.update(() -> subscribers.add(subscriber));
        return () -> dispatcher.update(() -> subscribers.remove(subscriber));
    }

    void become(QuorumRole next) {
        dispatcher.update(() -> role = next);
    }

    void fail(Throwable cause) {
        // Signal again once the future is complete, so that a thread in awaitReady wakes up and sees the failure.
        var _ = failure.completeAsync(() -> cause).thenRun(() -> become(new QuorumRole.Searching()));
        become(new QuorumRole.Searching());
    }

    /// Waits until this node leads, or knows who does.
    void awaitReady(Duration timeout) {
        try {
            if (!dispatcher.await(this::isReady, timeout)) {
                throw unavailable("no leader of the metadata quorum is known after " + timeout, null);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable("interrupted while waiting for the metadata quorum", e);
        }
    }

    private boolean isReady() {
        var knowsLeader = role instanceof QuorumRole.Active || role instanceof QuorumRole.Following;
        if (!knowsLeader && failure.isDone()) {
            throw unavailable("the metadata quorum's member has failed", failure.getNow(null));
        }
        return knowsLeader;
    }

    private static MetadataUnavailableException unavailable(String message, @Nullable Throwable cause) {
        return new MetadataUnavailableException(message, true, cause);
    }

    private List<Runnable> takeDue() {
        var newest = role;
        var calls = new ArrayList<Runnable>();
        for (var subscriber : subscribers) {
            if (!newest.equals(subscriber.told)) {
                subscriber.told = newest;
                calls.add(() -> tell(subscriber.listener, newest));
            }
        }
        return calls;
    }

    private static void tell(QuorumRoleListener listener, QuorumRole role) {
        try {
            listener.roleChanged(role);
        } catch (RuntimeException e) {
            LOG.error("a listener failed at the change to {}", role, e);
        }
    }

    @Override
    public void close() {
        dispatcher.close();
    }
}
