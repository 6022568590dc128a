package io.weirlog.kafka.share;

import io.weirlog.server.config.NodeConfig;
import io.weirlog.v1.QueueSettings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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

    /// @param setsHeartbeat whether the group's configs have the interval, which then holds at all times
    public record Timeouts(int sessionMillis, int heartbeatMillis, boolean setsHeartbeat) {}

    ConsumerGroups(ShareQueues queues, NodeConfig config) {
        this.queues = queues;
        this.sessionMillisMin = config.coordination().groups().sessionMillisMin();
        this.sessionMillisMax = config.coordination().groups().sessionMillisMax();
    }

    /// Returns whether the name of a new group needs [#admits].
    public boolean checksNames() {
        return queues.concernsConsumerGroups();
    }

    /// Completes with whether a new consumer group may have the name: no share group has it, or the coordinator of
    /// queues does not answer. A queue that was created over gRPC does not count, because it is often named after
    /// its topic, as a group may be.
    public CompletableFuture<Boolean> admits(String group) {
        return queues.load(group)
                .thenApply(view -> view.kind() != QueueView.Kind.SHARE_GROUP)
                .orTimeout(NAME_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(_ -> true);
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
        return new Timeouts(
                session,
                heartbeat < session ? heartbeat : session / 3,
                GroupConfigKey.CONSUMER_HEARTBEAT.isSet(settings));
    }

    /// @param patch the configs that a request changes
    /// @param after all configs after that change
    void validate(QueueSettings patch, QueueSettings after) {
        var session = GroupConfigKey.CONSUMER_SESSION;
        var heartbeat = GroupConfigKey.CONSUMER_HEARTBEAT;
        if (session.isSet(patch) && timeouts(after).sessionMillis() != session.number(after)) {
            throw Errors.INVALID_CONFIG.exception(session.key() + ": expected a number from " + sessionMillisMin
                    + " to " + sessionMillisMax + ", not " + session.number(after));
        }
        if (heartbeat.number(after) >= session.number(after)) {
            throw Errors.INVALID_CONFIG.exception(
                    heartbeat.key() + " must be less than " + session.key() + ", not " + heartbeat.number(after));
        }
    }
}
