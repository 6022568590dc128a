package io.weirlog.mirror.copy;

import io.weirlog.mirror.core.Lane;
import io.weirlog.mirror.core.LaneEvent;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Isolation;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/// Compares copies with their sources. Its methods block, and bound how many run at a time. Thread-safe.
///
/// `Diverged` costs the operator a new copy. So a difference counts only if a second comparison finds it too, while
/// the newest metadata show the same topics and leaders, and no recovery. In doubt, the methods throw a transient
/// [ProblemException].
public final class Comparisons {
    private static final int RECORD_COMPARISONS_MAX = 64;
    private static final int KEY_CHECKS_MAX = 2;
    /// They take about 5 MiB.
    private static final int KEYS_ON_HEAP_MAX = 50_000;
    /// A key check reads whole partitions, so it should outlast an election.
    private static final Duration KEY_PATIENCE = Duration.ofSeconds(15);

    private final Site source;
    private final Site target;
    private final Semaphore recordComparisons = new Semaphore(RECORD_COMPARISONS_MAX, true);
    private final Semaphore keyChecks = new Semaphore(KEY_CHECKS_MAX, true);
    private final ReadBudget budget = new ReadBudget();

    public Comparisons(Site source, Site target) {
        this.source = source;
        this.target = target;
    }

    /// Compares the records from the last checked ones to the copy's end (Y1).
    ///
    /// @param checked may lie beyond the copy's end, if the target has lost records
    /// @return `Equal` or `Diverged`
    public LaneEvent records(Lane lane, MirroredPartition checked) {
        return holding(recordComparisons, () -> {
            Function<Lane, LaneEvent> compare =
                    views -> new RecordComparison(source, target, views, budget).run(checked);
            var first = compare.apply(lane);
            if (first instanceof LaneEvent.Equal) {
                return first;
            }
            return switch (whileSettled(lane, compare)) {
                case LaneEvent.Diverged(var _, var reason) -> new LaneEvent.Diverged(lane, reason);
                case LaneEvent.Equal(var _, var end) -> new LaneEvent.Equal(lane, end);
                case LaneEvent other -> throw new IllegalStateException("a comparison has ended with " + other);
            };
        });
    }

    /// Looks for keys before `end` whose tombstones the source has removed before they were copied.
    ///
    /// @return `KeysEqual` or `Diverged`
    public LaneEvent keys(Lane lane, long end) {
        return holding(keyChecks, () -> {
            var first = deletedKey(lane, end);
            // The copy may have got the tombstone meanwhile, or its own compaction may have misled the first reading.
            var second = first.isEmpty() ? first : whileSettled(lane, views -> deletedKey(views, Long.MAX_VALUE));
            if (second.isEmpty()) {
                return new LaneEvent.KeysEqual(lane);
            }
            if (!second.equals(first)
                    && !second.equals(whileSettled(lane, views -> deletedKey(views, Long.MAX_VALUE)))) {
                throw doubt(lane, "compaction has changed its keys");
            }
            return new LaneEvent.Diverged(
                    lane,
                    "partition " + lane.partition() + " has a key at offset " + second.getAsLong()
                            + " that the source has deleted: the copy lagged by more than delete.retention.ms");
        });
    }

    private OptionalLong deletedKey(Lane lane, long endMax) {
        var original = RemotePartition.of(source, lane.source(), lane.partition(), KEY_PATIENCE);
        var copy = RemotePartition.of(target, lane.target(), lane.partition(), KEY_PATIENCE);
        var copied = copy.bounds(Isolation.ISOLATION_READ_COMMITTED, OptionalInt.empty());
        long end = Math.min(endMax, copied.end());
        var originals = new KeyCheck.Original() {
            @Override
            public RecordCursor records(long from, long to) {
                return original.records(from, to, RemotePartition.PAGE_BYTES_MAX);
            }

            @Override
            public KeyCheck.Range range() {
                var bounds = original.bounds(Isolation.ISOLATION_READ_COMMITTED, OptionalInt.empty());
                return new KeyCheck.Range(bounds.start(), bounds.end());
            }
        };
        try {
            return new KeyCheck(originals, KEYS_ON_HEAP_MAX, source::checkCancelled)
                    .deletedKey(copy.records(copied.start(), end, RemotePartition.PAGE_BYTES_MAX), copied.start(), end);
        } catch (IOException e) {
            throw RestoreProblems.refused("the keys of " + lane + " " + e.getMessage());
        }
    }

    /// Runs a comparison with the newest views of both topics, and fails if they change meanwhile.
    private <T> T whileSettled(Lane lane, Function<Lane, T> comparison) {
        var before = newest(lane);
        var result = comparison.apply(before);
        var after = newest(lane);
        if (!isSame(lane, before.source(), after.source()) || !isSame(lane, before.target(), after.target())) {
            throw doubt(lane, "its leader or its cleanup.policy has changed");
        }
        return result;
    }

    private static boolean isSame(Lane lane, TopicView before, TopicView after) {
        return before.wasCompacted() == after.wasCompacted()
                && before.leaders().get(lane.partition()).equals(after.leaders().get(lane.partition()));
    }

    private Lane newest(Lane lane) {
        var views = new Lane(
                lane.id(), lane.partition(), newest(source, lane, lane.source()), newest(target, lane, lane.target()));
        requireNoRecovery(source, lane);
        requireNoRecovery(target, lane);
        return views;
    }

    private static TopicView newest(Site site, Lane lane, TopicView known) {
        return Optional.ofNullable(
                        new Catalog(site, known.name()::equals).topics().get(known.name()))
                .filter(topic -> topic.id().equals(known.id()) && topic.partitions() > lane.partition())
                .orElseThrow(() -> doubt(lane, "its topic was deleted"));
    }

    private static void requireNoRecovery(Site site, Lane lane) {
        if (site.hasOpenRecovery()) {
            throw doubt(lane, "a cluster recovery is open");
        }
    }

    private static ProblemException doubt(Lane lane, String why) {
        return new ProblemException(ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE, lane + " cannot be compared yet: " + why));
    }

    private static LaneEvent holding(Semaphore permits, Supplier<LaneEvent> comparison) {
        permits.acquireUninterruptibly();
        try {
            return comparison.get();
        } finally {
            permits.release();
        }
    }
}
