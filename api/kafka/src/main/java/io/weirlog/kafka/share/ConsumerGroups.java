package io.weirlog.kafka.share;

import io.weirlog.server.LogRateLimiter;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.v1.QueueSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks up a consumer group's configs, which are stored like those of share groups, and whether a share group has its
/// name. Consumer groups must work without the coordinators of queues, so a lookup never fails or waits long.
/// Thread-safe.
public final class ConsumerGroups {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerGroups.class);
    private static final long NAME_WAIT_MILLIS = 3_000;
    private static final long CONFIG_WAIT_MILLIS = 1_000;

    /// A heartbeat waits for the configs at most for its session timeout divided by this number.
    private static final int SESSION_DIVISOR = 8;

    private final ShareQueues queues;
    private final int sessionMillisMin;
    private final int sessionMillisMax;
    private final boolean hasStrictNames;
    private final LongSupplier nanoTime;
    private final LogRateLimiter warnings = new LogRateLimiter(10, Duration.ofMinutes(1));

    /// @param setsHeartbeat whether the group's configs have the interval, which then holds at all times
    public record Timeouts(int sessionMillis, int heartbeatMillis, boolean setsHeartbeat) {}

    ConsumerGroups(ShareQueues queues, NodeConfig config, LongSupplier nanoTime) {
        this.queues = queues;
        this.sessionMillisMin = config.coordination().groups().sessionMillisMin();
        this.sessionMillisMax = config.coordination().groups().sessionMillisMax();
        this.hasStrictNames = config.network()
                .kafka()
                .filter(NodeConfig.KafkaPort::strictGroupNames)
                .isPresent();
        this.nanoTime = nanoTime;
    }

    /// Returns whether the name of a new group needs [#admits].
    public boolean checksNames() {
        return queues.concernsConsumerGroups();
    }

    /// Completes with whether a new consumer group may have the name. Programs of version 0.3.0 may use that of a share
    /// group, so by default the answer is yes, and does not wait for the lookup.
    public CompletableFuture<Boolean> admits(String group) {
        if (hasStrictNames) {
            return isTaken(group).thenApply(isTaken -> !isTaken);
        }
        var _ = isTaken(group).thenAccept(isTaken -> {
            if (isTaken) {
                warn(group);
            }
        });
        return CompletableFuture.completedFuture(true);
    }

    private void warn(String group) {
        warnings.take(nanoTime.getAsLong())
                .ifPresent(leftOut -> LOG.warn(
                        "The new consumer group '{}' has the name of a share group, and each of the two gets all records."
                                + " Set {}=true to refuse such a group, as Kafka does.{}",
                        group,
                        NodeKeys.KAFKA_GROUP_NAMES_STRICT.name(),
                        leftOut == 0 ? "" : " " + leftOut + " such warnings were left out."));
    }

    /// Completes with false if the coordinator of queues does not answer. A queue that was created over gRPC does not
    /// count: it is often named after its topic, as a group may be.
    private CompletableFuture<Boolean> isTaken(String group) {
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
