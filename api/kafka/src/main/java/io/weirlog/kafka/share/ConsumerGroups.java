package io.weirlog.kafka.share;

import io.weirlog.metadata.core.Feature;
import io.weirlog.v1.QueueSettings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/// Looks up a consumer group's configs, which are stored like those of share groups, and whether a share group has its
/// name. Consumer groups must work without the coordinators of queues, so a lookup never fails or waits long.
/// Thread-safe.
public final class ConsumerGroups {
    private static final long NAME_WAIT_MILLIS = 3_000;
    private static final long CONFIG_WAIT_MILLIS = 1_000;

    /// A heartbeat waits for the configs at most for its session timeout divided by this number.
    private static final int SESSION_DIVISOR = 8;

    private final ShareQueues queues;
    private final int sessionMillisMin;
    private final int sessionMillisMax;

    public record Timeouts(int sessionMillis, int heartbeatMillis) {}

    ConsumerGroups(ShareQueues queues, int sessionMillisMin, int sessionMillisMax) {
        this.queues = queues;
        this.sessionMillisMin = sessionMillisMin;
        this.sessionMillisMax = sessionMillisMax;
    }

    /// Returns whether the name of a new group needs [#isTaken].
    public boolean checksNames() {
        return queues.concernsConsumerGroups();
    }

    /// Completes with false if the coordinator of queues does not answer. A queue that was created over gRPC does not
    /// count: it is often named after its topic, as a group may be.
    public CompletableFuture<Boolean> isTaken(String group) {
        return queues.load(group)
                .thenApply(view -> view.kind() == QueueView.Kind.SHARE_GROUP)
                .orTimeout(NAME_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(_ -> false);
    }

    /// Completes empty if the member keeps its timeouts, because no configs exist or their coordinator does not answer.
    ///
    /// @param sessionMillis the member's session timeout so far
    public CompletableFuture<Optional<Timeouts>> timeouts(String group, int sessionMillis) {
        if (!queues.concernsConsumerGroups()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return queues.recent(group)
                .thenApply(view -> Optional.of(timeouts(view.settings())))
                .orTimeout(Math.min(CONFIG_WAIT_MILLIS, sessionMillis / SESSION_DIVISOR), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> Optional.empty());
    }

    /// Enforces the broker's limits again, because they may have changed since the configs were stored.
    private Timeouts timeouts(QueueSettings settings) {
        int session = Math.clamp(GroupConfigKey.CONSUMER_SESSION.number(settings), sessionMillisMin, sessionMillisMax);
        int heartbeat = GroupConfigKey.CONSUMER_HEARTBEAT.number(settings);
        return new Timeouts(session, heartbeat < session ? heartbeat : session / 3);
    }

    /// @param patch the configs that a request changes
    /// @param after all configs after that change
    void validate(QueueSettings patch, QueueSettings after) {
        var session = GroupConfigKey.CONSUMER_SESSION;
        var heartbeat = GroupConfigKey.CONSUMER_HEARTBEAT;
        var set = Stream.of(GroupConfigKey.values())
                .filter(key -> key.isOfConsumers() && key.isSet(patch))
                .toList();
        if (!set.isEmpty() && !queues.servesConsumerGroups()) {
            throw Errors.INVALID_CONFIG.exception(set.getFirst().key() + " needs feature level "
                    + Feature.KAFKA_GROUPS.since() + ": raise it with 'weirlog cluster upgrade'");
        }
        if (set.contains(session) && timeouts(after).sessionMillis() != session.number(after)) {
            throw Errors.INVALID_CONFIG.exception(
                    session.key() + ": expected a number from " + sessionMillisMin + " to " + sessionMillisMax);
        }
        if (heartbeat.number(after) >= session.number(after)) {
            throw Errors.INVALID_CONFIG.exception(heartbeat.key() + " must be less than " + session.key());
        }
    }
}
