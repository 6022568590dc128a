package io.weirlog.replication.partition;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.log.DamagedLogException;
import io.weirlog.log.LogClosedException;
import io.weirlog.log.LogRepair;
import io.weirlog.log.LogVerification;
import io.weirlog.log.MarkerSearch;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.OwnerThread;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import io.weirlog.log.SegmentRepair;
import io.weirlog.log.cache.ArchiveReadException;
import io.weirlog.log.cache.NotCachedException;
import io.weirlog.replication.core.RepairFindings;
import io.weirlog.replication.core.RepairGaps;
import io.weirlog.replication.core.RepairSources;
import io.weirlog.replication.core.Standing;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// One attempt to repair a log: it verifies the suspect segments, and replaces each damaged one whose lost batches
/// the other replicas or the archive supply (L3).
///
/// Its steps run one after the other. Those that change the log run on the owner's thread, all others on a disk thread.
final class RepairRound {
    private static final Logger LOG = LoggerFactory.getLogger(RepairRound.class);

    private static final int STEP_BYTES = 8 << 20;
    private static final int REWRITES_MAX = 3;

    /// This many rounds wait for a failing store. Later rounds give up the archived offsets and their producer state.
    private static final int ARCHIVE_ATTEMPTS_MAX = 6;

    private final PartitionContext host;
    private final HostServices services;
    private final LogRepair log;
    private final Options options;
    private final PartitionAssignment assignment;
    private final ArrayDeque<OffsetRange> suspects;
    private final RepairSources sources;
    private final RepairFindings found;

    private @Nullable LogVerification verification;
    private @Nullable SegmentRepair segment;
    private @Nullable MarkerSearch markers;
    /// This round has already processed the segments before this offset.
    private Offset position = Offset.ZERO;

    private final List<OffsetRange> skipped = new ArrayList<>();
    private boolean lacksBatches;
    private int repaired;
    private long verifiedBytes;
    private long fetchedBytes;

    /// @param attempt the number of rounds that have left damage, since the log was last sound
    /// @param closedRounds the number of rounds since the log was closed, except early ones; empty if it is open
    /// @param consent the offsets that an operator has given up
    /// @param owner runs a step that changes the log, on the owner's thread
    /// @param ended is called on the owner's thread
    record Options(
            int attempt,
            OptionalInt closedRounds,
            List<OffsetRange> suspects,
            List<OffsetRange> consent,
            Offset highWatermark,
            Standing self,
            Owner owner,
            Consumer<Result> ended) {}

    interface Owner {
        void run(OwnerThread.Step step) throws IOException;
    }

    /// @param repaired the number of repaired segments
    /// @param unverified the suspect ranges that were not verified because of a failure
    record Result(
            int repaired, long verifiedBytes, long fetchedBytes, RepairFindings found, List<OffsetRange> unverified) {}

    RepairRound(PartitionContext host, HostServices services, LogRepair log, Options options) {
        this.host = host;
        this.services = services;
        this.log = log;
        this.options = options;
        this.assignment = host.assignment();
        this.suspects = new ArrayDeque<>(options.suspects());
        var others = assignment.metadata().replicas().stream()
                .filter(replica -> !replica.equals(services.self()))
                .map(this::describe)
                .toList();
        var hasOwnArchive = trustsArchive() && assignment.archive().isPresent();
        this.sources = new RepairSources(
                others, assignment.elections().discarded(), hasOwnArchive, options.attempt(), options.closedRounds());
        this.found = new RepairFindings(sources, options.self(), trustsArchive());
    }

    private RepairSources.Source describe(BrokerId replica) {
        return new RepairSources.Source(
                replica,
                assignment.isLedBy(replica),
                assignment.isComplete(replica),
                assignment.sharesHistoryWith(replica),
                isOtherHistory(replica));
    }

    private boolean isOtherHistory(BrokerId replica) {
        return assignment.areOfDifferentHistories(replica, services.self());
    }

    void start() {
        onDisk(this::verify);
    }

    private void verify() throws IOException {
        if (suspects.isEmpty()) {
            onOwner(this::beginSegment);
            return;
        }
        var current = verification != null ? verification : log.verify(suspects.getFirst());
        verification = current;
        verifiedBytes += current.step(STEP_BYTES);
        if (current.isDone()) {
            suspects.removeFirst();
            verification = null;
        }
        onDisk(this::verify);
    }

    private void beginSegment() throws IOException {
        var mark = log.damaged().stream()
                .filter(range -> !range.from().isBefore(position))
                .findFirst();
        if (mark.isEmpty()) {
            end();
            return;
        }
        options.owner().run(() -> log.prepare(mark.get()));
        position = log.segmentsOf(mark.get()).orElse(mark.get()).to();
        skipped.clear();
        lacksBatches = false;
        segment = log.begin(mark.get(), options.highWatermark()).orElse(null);
        onDisk(segment == null ? this::endSegment : this::fetch);
    }

    private SegmentRepair segment() {
        return Objects.requireNonNull(segment, "a segment under repair");
    }

    private void fetch() throws IOException {
        var wanted = segment().wanted();
        var source = sources.next();
        if (wanted.isEmpty()) {
            onDisk(lacksBatches ? this::endSegment : this::beginRewrite);
        } else if (source.isEmpty()) {
            fetchArchived(sources.giveUp(wanted.get().range()), wanted.get());
        } else {
            var _ = services.transport()
                    .fetch(source.get(), assignment.id(), wanted.get())
                    .thenAccept(answer -> onDisk(() -> received(source.get(), wanted.get(), answer)));
        }
    }

    private void received(BrokerId source, RepairRequest wanted, RepairAnswer answer) throws IOException {
        if (answer instanceof RepairAnswer.Batches batches
                && segment().suits(batches)
                && (RepairGaps.hasGaps(wanted.range().from(), batches) || mayAddTransactions(wanted, batches))) {
            compare(wanted, new RepairGaps.Choice(source, batches), new LinkedHashMap<>());
        } else {
            takeOrAskAgain(source, wanted, answer);
        }
    }

    /// Whether the answer may have aborted records that this log never had, and that its index does not list (P3).
    private boolean mayAddTransactions(RepairRequest wanted, RepairAnswer.Batches answer) throws IOException {
        return !wanted.mayBeCleaned()
                && answer.next().equals(wanted.range().to())
                && RepairGaps.hasTransactions(wanted.range().from(), answer)
                && !segment().fillsExactly(answer);
    }

    /// Asks the other replicas for the records that the first answer lacks, or for the gaps that this log had.
    private void compare(RepairRequest wanted, RepairGaps.Choice first, SequencedMap<BrokerId, RepairAnswer> others)
            throws IOException {
        for (var other : sources.besides(first.source())) {
            if (!others.containsKey(other)) {
                var _ = services.transport()
                        .fetch(other, assignment.id(), wanted)
                        .thenAccept(answer -> onDisk(() -> {
                            sources.compared(other, answer);
                            others.put(other, answer);
                            compare(wanted, first, others);
                        }));
                return;
            }
        }
        if (mayAddTransactions(wanted, first.batches())) {
            for (var other : others.entrySet()) {
                if (other.getValue() instanceof RepairAnswer.Batches batches
                        && batches.bytes().hasRemaining()
                        && segment().fillsExactly(batches)) {
                    take(other.getKey(), batches);
                    return;
                }
            }
        }
        var better = RepairGaps.better(wanted.range().from(), first, others).orElse(null);
        // A log that had the same gaps keeps them, because it may not know the transactions of those records (P3).
        if (better != null && !segment().fillsExactly(first.batches()) && accept(better.batches())) {
            sources.answered(better.source(), better.batches());
            fetch();
        } else {
            take(first.source(), first.batches());
        }
    }

    /// Asks again for unfiltered batches if the supplier cannot omit aborted records. It cannot while their transaction
    /// is open there or its log is closed, and both may last until this log is repaired.
    private void takeOrAskAgain(BrokerId source, RepairRequest wanted, RepairAnswer answer) throws IOException {
        var mayLackOutcome = answer instanceof RepairAnswer.Declined
                || (answer instanceof RepairAnswer.Unavailable && options.attempt() >= REWRITES_MAX);
        if (!wanted.mayBeCleaned() || !mayLackOutcome) {
            take(source, answer);
            return;
        }
        var _ = services.transport()
                .fetch(source, assignment.id(), new RepairRequest(wanted.range(), wanted.epoch(), false))
                .thenAccept(second -> onDisk(() -> {
                    if (second instanceof RepairAnswer.Batches batches
                            && segment().acceptUnfiltered(counted(batches))) {
                        sources.answered(source, batches);
                        fetch();
                    } else {
                        take(source, answer);
                    }
                }));
    }

    /// Fetches batches from the archive. Deleting them would lose no record, but recovery needs their producers (P2).
    ///
    /// @param lacking the front of `wanted` that no replica has
    private void fetchArchived(OffsetRange lacking, RepairRequest wanted) throws IOException {
        var archive = ArchiveSource.of(assignment, services)
                .filter(source -> (trustsArchive() || sources.asksOtherHistory())
                        && source.offsets().overlaps(lacking));
        archive.ifPresent(_ -> found.needsArchive(position));
        try {
            if (archive.isEmpty()) {
                giveUp(lacking);
            } else if (!archive.get().offsets().contains(lacking.from())) {
                giveUp(new OffsetRange(lacking.from(), archive.get().offsets().from()));
            } else if (!mayLackMarker(archive.get(), wanted)) {
                takeArchived(archive.get().read(wanted), lacking);
            } else if (isDeletionHarmless()) {
                throw new IOException("the segment is to be downloaded again, with the outcomes of its transactions");
            } else {
                // The log deletes its records up to here, and a backfill downloads them again.
                giveUp(OffsetRange.of(
                        lacking.from().value(),
                        Math.min(lacking.to().value(), assignment.archivedEnd().value())));
            }
        } catch (NotCachedException miss) {
            var _ = miss.download().watch(() -> onDisk(() -> fetchArchived(lacking, wanted)));
            return;
        } catch (ArchiveReadException e) {
            if (options.attempt() < ARCHIVE_ATTEMPTS_MAX) {
                throw e;
            }
            giveUp(lacking);
        }
        onDisk(this::fetch);
    }

    /// The archive's head belongs to the current history, so it justifies no deletion or truncation in a log of a
    /// lost one.
    private boolean trustsArchive() {
        return !assignment.elections().foreign().contains(services.self());
    }

    /// Whether the segment is archived and the log open, so that deleting it loses neither records nor producer state.
    private boolean isDeletionHarmless() {
        return options.closedRounds().isEmpty() && !position.isAfter(assignment.archivedEnd());
    }

    private boolean mayLackMarker(ArchiveSource archive, RepairRequest wanted) throws IOException {
        if (markers == null || !markers.request().equals(wanted)) {
            markers = new MarkerSearch(wanted);
        }
        var end = archive.offsets().to();
        return markers.mayLackMarker(
                archive.log(),
                end,
                !assignment.leaderEpoch().isAfter(wanted.epoch())
                        || (!isDeletionHarmless() && log.endOf(wanted.epoch()).isAfter(end)));
    }

    private void takeArchived(RepairAnswer answer, OffsetRange lacking) throws IOException {
        found.archiveAnswered(answer);
        if (!(answer instanceof RepairAnswer.Batches batches && accept(batches))) {
            giveUp(lacking);
        }
    }

    private void take(BrokerId source, RepairAnswer received) throws IOException {
        var answer = received;
        var contradicts = received instanceof RepairAnswer.Absent;
        if (received instanceof RepairAnswer.Batches batches && !accept(batches)) {
            answer = new RepairAnswer.Declined();
            // Batches that differ only by compaction prove no divergence. The next round asks another supplier first.
            contradicts = segment().suits(batches) || options.attempt() >= REWRITES_MAX;
        }
        found.answered(describe(source), answer, contradicts);
        fetch();
    }

    private boolean accept(RepairAnswer.Batches batches) throws IOException {
        return segment().accept(counted(batches));
    }

    private RepairAnswer.Batches counted(RepairAnswer.Batches batches) throws IOException {
        requireRoom(batches.bytes().remaining());
        services.stats().fetchedForRepair(batches.bytes().remaining());
        fetchedBytes += batches.bytes().remaining();
        return batches;
    }

    /// Skips lost offsets. The scan continues even without an operator's consent, so that all losses can be reported.
    private void giveUp(OffsetRange range) {
        segment().skip(range.to());
        if (options.consent().stream().anyMatch(given -> given.encloses(range))) {
            skipped.add(range);
        } else {
            lacksBatches = true;
        }
        found.nobodySupplied(
                range, assignment.leader().filter(this::isOtherHistory).isPresent());
    }

    /// Checks the free space first. A rewrite that fills the disk would take all its followers out of sync each round.
    private void beginRewrite() throws IOException {
        requireRoom(segment().rewrittenBytes());
        rewrite();
    }

    private void rewrite() throws IOException {
        requireRoom(0);
        try {
            segment().rewrite(STEP_BYTES);
        } catch (DamagedLogException e) {
            // The segment's transaction index may be damaged too. Only reopening the log after the repair rebuilds it.
            if (options.attempt() >= REWRITES_MAX) {
                found.rewritesFailed(log.damaged(), position);
            }
            throw e;
        }
        if (!segment().isReady()) {
            onDisk(this::rewrite);
        } else if (found.mayInstall(segment().keepsTail(), segment().cutsTail(), !skipped.isEmpty())) {
            onOwner(this::install);
        } else {
            endSegment();
        }
    }

    private void requireRoom(long bytes) throws IOException {
        if (!services.room().mayWrite(log.directory(), bytes)) {
            throw new IOException("the disk has too little room for a second copy of the segment");
        }
    }

    private void install() throws IOException {
        options.owner().run(segment()::install);
        repaired++;
        found.installed();
        services.stats().segmentRepaired();
        if (skipped.isEmpty()) {
            LOG.info("{}: a segment before offset {} is repaired from other replicas", host.name(), position);
        } else {
            LOG.warn("{}: the offsets {} are skipped with an operator's consent", host.name(), skipped);
        }
        onDisk(segment().isDone() ? this::endSegment : this::rewrite);
    }

    private void endSegment() {
        release();
        onOwner(this::beginSegment);
    }

    private void end() {
        options.ended().accept(new Result(repaired, verifiedBytes, fetchedBytes, found, List.copyOf(suspects)));
    }

    private void onDisk(OwnerThread.Step step) {
        try {
            host.runOnDisk(log.directory(), () -> run(step));
        } catch (RejectedExecutionException e) {
            release();
        }
    }

    private void onOwner(OwnerThread.Step step) {
        if (!host.later(() -> run(step))) {
            release();
        }
    }

    private void run(OwnerThread.Step step) {
        try {
            step.run();
        } catch (LogClosedException e) {
            abort();
        } catch (IOException e) {
            // The cause may last for months: attempts 0, 1, 2, 4 and so on are logged.
            LOG.atLevel(Integer.bitCount(options.attempt()) <= 1 ? Level.WARN : Level.DEBUG)
                    .log("{}: its repair is tried again later: {}", host.name(), e.getMessage());
            abort();
        } catch (RuntimeException | InternalError e) {
            LOG.error("{}: its repair failed, and is tried again later", host.name(), e);
            abort();
        }
    }

    private void abort() {
        onDisk(() -> {
            release();
            host.later(this::end);
        });
    }

    private void release() {
        var unfinished = segment;
        segment = null;
        try (unfinished;
                var _ = verification) {
            verification = null;
        } catch (IOException e) {
            LOG.debug("{}: the next start deletes the files left by its repair", host.name(), e);
        }
    }
}
