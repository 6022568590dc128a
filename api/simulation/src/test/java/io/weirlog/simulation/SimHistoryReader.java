package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.grpc.consume.ReadPort;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.OffsetResult;
import io.weirlog.simulation.LogContent.Entry;
import io.weirlog.v1.ErrorReason;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;

/// Reads archived offsets and looks up their times, at any replica of the latest epoch. It gets the archived records
/// from disk, cache and store (A6), or an error that passes (A7). Unclean elections excuse nothing here.
final class SimHistoryReader {
    private final ClusterSim cluster;
    private final SimWorld world;
    private final ArchiveTruth truth;
    private final TopicPartition id;
    private final Random random;
    private SimNode node;
    private long position;
    private boolean readsAll;

    SimHistoryReader(ClusterSim cluster, ArchiveTruth truth, TopicPartition id) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.truth = truth;
        this.id = id;
        this.random = world.random("history " + id.partition());
        this.node = cluster.node(1);
    }

    /// From now on it reads the whole archive once.
    void readAll() {
        readsAll = true;
        position = 0;
    }

    Optional<String> unrest() {
        return Math.max(position, truth.goneEnd()) < truth.end() && !cluster.isLeftWithoutReplicas(id)
                ? Optional.of("the reader of the archive of p" + id.partition() + " is at " + position)
                : Optional.empty();
    }

    void poll() {
        world.after(2_000 + random.nextInt(readsAll && unrest().isPresent() ? 10_000 : 80_000), this::poll);
        if (readsAll) {
            node = cluster.likelyLeader(id, random);
        } else if (position >= truth.end() || random.nextInt(10) == 0) {
            position = random.nextLong(truth.end() + 1);
            node = random.nextInt(3) == 0
                    ? cluster.node(1 + random.nextInt(cluster.plan.nodes()))
                    : cluster.likelyLeader(id, random);
        }
        node.life().filter(SimLife::isOpen).ifPresent(life -> life.here(() -> ask(life)));
    }

    private void ask(SimLife life) {
        position = Math.max(position, truth.goneEnd());
        var view = life.view(id).filter(this::isOfLatestEpoch);
        var wanted = truth.records.get(position);
        if (view.isEmpty() || wanted == null) {
            return;
        }
        var isLocal = position
                >= view.flatMap(PartitionView::openLog)
                        .orElseThrow()
                        .logStartOffset()
                        .value();
        if (!wanted.isMarker() && random.nextInt(4) == 0) {
            lookUp(life, wanted.value(), isLocal);
        } else {
            read(life, isLocal);
        }
    }

    private boolean isOfLatestEpoch(PartitionView view) {
        var latest = cluster.latestPartition(id).leaderEpoch();
        return (view instanceof PartitionView.Leading leading && leading.epoch().equals(latest))
                || (view instanceof PartitionView.Following following
                        && following.epoch().equals(latest));
    }

    private void read(SimLife life, boolean isLocal) {
        var before = position > truth.goneEnd() ? truth.records.get(position - 1) : null;
        var lastEpoch = before == null ? OptionalInt.empty() : OptionalInt.of(before.epoch());
        var isolation = random.nextBoolean() ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
        var answer = life.reads().read(ClusterSim.TOPIC_NAME, id, position, lastEpoch, true, isolation);
        life.checkAlive();
        switch (answer) {
            case ReadPort.Answer.Broken() -> {}
            case ReadPort.Answer.Batches batches -> {
                world.count("archive: read "
                        + (isLocal ? "from the log" : batches.bytes().hasRemaining() ? "from the cache" : "waits"));
                check(
                        batches.bytes().hasRemaining() || batches.nextOffset() == position,
                        "A7: %s skips from %s to %s",
                        life,
                        position,
                        batches.nextOffset());
                LogContent.forEachSound(
                        life,
                        batches,
                        batch -> LogContent.visit(batch, position, truth.end(), (offset, entry) -> {
                            take(life, offset, entry);
                            if (isolation == IsolationLevel.READ_COMMITTED) {
                                checkOutcome(life, entry, batches.aborted().has(batch));
                            }
                        }));
            }
            case ReadPort.Answer.Refused(var problem, var _) -> {
                var reason = problem.getReason();
                world.count("archive: read refused with " + reason);
                check(
                        reason != ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE
                                && reason != ErrorReason.ERROR_REASON_TRUNCATED,
                        "A7: %s refuses the archived offset %s of p%s after epoch %s: %s",
                        life,
                        position,
                        id.partition(),
                        lastEpoch,
                        problem.getMessage());
            }
        }
    }

    private void take(SimLife life, long offset, Entry entry) {
        check(
                offset == position && entry.equals(truth.records.get(offset)),
                "A6: %s answers a read of p%s at %s with %s at %s",
                life,
                id.partition(),
                position,
                entry,
                offset);
        position++;
    }

    private void checkOutcome(SimLife life, Entry entry, boolean isAborted) {
        if (!entry.isMarker() && !cluster.oracle.isForgetful(id)) {
            check(
                    isAborted == cluster.transactions.isAborted(entry.value()),
                    "A6: %s misstates the outcome of %s, %s",
                    life,
                    entry,
                    cluster.transactions.describe(entry.value()));
            if (isAborted) {
                world.count("archive: aborted record left out");
            }
        }
    }

    /// A marker or a record that was just deleted may come earlier, but no lookup may pass a record of that time.
    private void lookUp(SimLife life, long millis, boolean isLocal) {
        var first = truth.records.tailMap(truth.goneEnd()).entrySet().stream()
                .filter(archived -> archived.getValue().value() >= millis)
                .findFirst()
                .orElseThrow()
                .getKey();
        var result = life.reads().atTime(id, millis);
        life.checkAlive();
        if (result instanceof OffsetResult.Found(var offset, var time, var _)) {
            world.count(isLocal ? "archive: time found in the log" : "archive: time found in the store");
            check(
                    offset.value() <= first && time.orElseThrow() >= millis,
                    "A6: %s finds time %s at %s instead of %s",
                    life,
                    millis,
                    offset,
                    first);
        } else if (result instanceof OffsetResult.TooLate(var end, var _)) {
            check(end.value() <= first, "A6: %s does not find time %s, which is at %s", life, millis, first);
        }
    }
}
