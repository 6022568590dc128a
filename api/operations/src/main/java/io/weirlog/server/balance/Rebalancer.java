package io.weirlog.server.balance;

import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.Submitter;
import io.weirlog.metadata.balance.BalanceMachine;
import io.weirlog.metadata.balance.BalanceMachine.Effect;
import io.weirlog.metadata.balance.BalanceSettings;
import io.weirlog.metadata.balance.Survey;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.StorageKeys;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [BalanceMachine] once a second while this node is the active controller. It has a thread of its own, because
/// surveys and plans must not delay heartbeats.
public final class Rebalancer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Rebalancer.class);
    private static final long ROUND_MILLIS = 1_000;
    private static final long ANSWER_SECONDS_MAX = 5;

    private final Supplier<QuorumRole> role;
    private final Submitter quorum;
    private final MetadataFeed feed;
    private final BalanceCalls brokers;
    private final LiveConfig config;
    private final ScheduledExecutorService thread = Timers.named("weirlog-rebalancer");
    private BalanceMachine machine = new BalanceMachine();
    private long term;
    private String logged = "";

    /// @param quorum submits a command once, through this node's own quorum member
    public Rebalancer(
            Supplier<QuorumRole> role, Submitter quorum, MetadataFeed feed, BalanceCalls brokers, LiveConfig config) {
        this.role = role;
        this.quorum = quorum;
        this.feed = feed;
        this.brokers = brokers;
        this.config = config;
        var _ = Scheduler.every(Duration.ofMillis(ROUND_MILLIS), thread, "rebalance", this::tick);
    }

    private void tick() {
        if (role.get() instanceof QuorumRole.Active active && !feed.image().isRecovering()) {
            if (active.term() != term) {
                term = active.term();
                machine = new BalanceMachine();
            }
            round();
        } else {
            machine = new BalanceMachine(); // Frees the plan.
        }
    }

    static BalanceSettings settings(LiveConfig config) {
        return new BalanceSettings(
                config.get(StorageKeys.BALANCE_AUTO),
                config.get(StorageKeys.BALANCE_DEAD_BROKER_TIMEOUT).toMillis(),
                config.get(StorageKeys.BALANCE_DISK_PERCENT));
    }

    private void round() {
        var image = feed.image();
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        var settings = settings(config);
        image.state().rebalance().ifPresent(this::log);
        var survey = machine.needsSurvey(image, settings, nowMillis)
                ? brokers.survey(image, broker -> machine.needsDetails(image, broker))
                : Survey.NONE;
        var input = new BalanceMachine.Input(
                image, survey, settings, nowMillis, config.clock().millis());
        for (var effect : machine.step(input)) {
            switch (effect) {
                case Effect.Place(var placements) ->
                    brokers.place(image, placements).forEach((placement, why) -> {
                        if (machine.refused(placement)) {
                            LOG.warn(
                                    "broker {} does not put a replica into {}: {}",
                                    placement.broker(),
                                    placement.directory(),
                                    why);
                        }
                    });
                case Effect.Propose(var request) ->
                    propose(new MetadataCommand.AlterRebalance(Uuids.newRequestId(), request));
                case Effect.Heal(var replacements) ->
                    replacements.command(feed.image(), Uuids.newRequestId()).ifPresent(command -> {
                        LOG.info(
                                "balance.auto replaces offline replicas of {} partitions",
                                command.moves().size());
                        propose(command);
                    });
                case Effect.Warn(var message) -> LOG.warn("balance.auto cannot act: {}", message);
            }
        }
    }

    /// The next round reads the outcome from the metadata.
    private void propose(MetadataCommand command) {
        var outcome = quorum.submit(CommandCodec.encode(command))
                .copy()
                .completeOnTimeout(new Submission.Unknown("no answer"), ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
        LOG.debug("a step of the rebalance: {}", outcome);
    }

    private void log(RebalanceImage rebalance) {
        var line = Stream.of(
                        "rebalance " + rebalance.id() + ": "
                                + rebalance.state().name().toLowerCase(Locale.ROOT),
                        rebalance.goal().trigger(),
                        rebalance.note())
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
        if (!line.equals(logged)) {
            logged = line;
            LOG.info("{}", line);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
