package io.weirlog.cli.topic;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.OutputOption;
import io.weirlog.cli.support.Progress;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.OngoingMove;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Polling;
import io.weirlog.server.config.Units;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Polls reassignments and reports their progress until they finish. It tolerates broker failures while one broker
/// answers.
final class ReassignmentMonitor {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final long TELL_MILLIS = 5_000;
    private static final long OUTAGE_SECONDS_MAX = 60;
    private static final String AGAIN =
            "; the reassignments continue: use topic reassign --attach to watch them, or --cancel to stop them";

    private final Streams streams;
    private final OutputOption output;
    private final WeirlogClient client;
    private final Duration timeout;

    ReassignmentMonitor(Streams streams, OutputOption output, WeirlogClient client, Duration timeout) {
        this.streams = streams;
        this.output = output;
        this.client = client;
        this.timeout = timeout;
    }

    private record State(int moving, long bytesLeft) {}

    /// @throws CommandFailed if the timeout expires, no broker answers, or a partition ends with other replicas
    void watch(Map<PartitionRef, List<BrokerId>> targets) throws CommandFailed {
        var polling = Polling.every(PAUSE, timeout);
        long answeredNanos = System.nanoTime();
        long toldNanos = answeredNanos - TimeUnit.MILLISECONDS.toNanos(TELL_MILLIS);
        long bytesAtFirst = 0;
        Progress bar = null;
        try {
            while (true) {
                long nowNanos = System.nanoTime();
                try {
                    var state = look(targets);
                    bytesAtFirst = Math.max(bytesAtFirst, state.bytesLeft());
                    if (state.moving() == 0) {
                        check(targets);
                        return;
                    }
                    answeredNanos = nowNanos;
                    if (bar == null) {
                        bar = Progress.ofBytes(streams, "moving", bytesAtFirst);
                    }
                    bar.at(bytesAtFirst - state.bytesLeft());
                    if (nowNanos - toldNanos >= TimeUnit.MILLISECONDS.toNanos(TELL_MILLIS)) {
                        toldNanos = nowNanos;
                        tell(targets.size(), state);
                    }
                } catch (WeirlogException e) {
                    if (e.reason() == ErrorReason.ERROR_REASON_UNKNOWN_TOPIC
                            || e.reason() == ErrorReason.ERROR_REASON_NOT_ALLOWED) {
                        throw e;
                    }
                    if (nowNanos - answeredNanos >= TimeUnit.SECONDS.toNanos(OUTAGE_SECONDS_MAX)) {
                        throw new CommandFailed("no broker has answered for " + OUTAGE_SECONDS_MAX + " s: "
                                + ErrorLines.describe(e) + AGAIN);
                    }
                }
                if (polling.isOver()) {
                    throw new CommandFailed("not finished within " + timeout.toSeconds() + " s" + AGAIN);
                }
                polling.pause();
            }
        } finally {
            if (bar != null) {
                bar.close();
            }
        }
    }

    private void tell(int all, State state) {
        if (!output.json() && !streams.terminal()) {
            streams.err()
                    .println(all - state.moving() + " of " + Quantities.count(all, "partition") + " moved, "
                            + Units.showSize(state.bytesLeft()) + " left to copy");
        }
    }

    private State look(Map<PartitionRef, List<BrokerId>> targets) {
        var ongoing = client.reassignments().ongoing().stream()
                .filter(move -> targets.containsKey(move.partition()))
                .toList();
        var sizes = ReplicaSizes.ask(
                client, ongoing.stream().map(OngoingMove::partition).toList());
        long left = ongoing.stream()
                .mapToLong(move -> sizes.missingBytes(move.partition(), move.adding()))
                .sum();
        return new State(ongoing.size(), left);
    }

    /// Verifies the final replicas, because another user may have cancelled a reassignment.
    private void check(Map<PartitionRef, List<BrokerId>> targets) throws CommandFailed {
        var elsewhere = new HashSet<PartitionRef>();
        for (var topic : targets.keySet().stream().map(PartitionRef::topic).collect(Collectors.toSet())) {
            for (var partition : client.admin().describeTopic(topic).partitions()) {
                var ref = new PartitionRef(topic, partition.partition());
                var target = targets.get(ref);
                if (target != null && !new HashSet<>(target).equals(new HashSet<>(partition.replicas()))) {
                    elsewhere.add(ref);
                }
            }
        }
        if (!elsewhere.isEmpty()) {
            throw new CommandFailed("not moved, the reassignment was cancelled: " + elsewhere);
        }
    }
}
