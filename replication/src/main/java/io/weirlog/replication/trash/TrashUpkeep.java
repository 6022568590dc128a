package io.weirlog.replication.trash;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.memory.WorkMemory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes items from the trash of one data directory. Each method waits for the disk.
///
/// | An item | Leaves |
/// |---|---|
/// | a range | `trash.keep.ms` after its last deletion, or once it is erased |
/// | a segment of a live log | with the last range that needs it |
/// | a deleted topic's log | when the metadata no longer keep the topic |
/// | a segment that a restore has copied | when the disk needs its room |
/// | any | earlier, if the disk needs its room or the trash has too many files |
public final class TrashUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger(TrashUpkeep.class);

    static final int FILES_MAX = 100_000;

    /// Metadata that do not know a topic may be old, so their `trash.keep.ms` cannot shorten its time.
    private static final long UNKNOWN_KEEP_MILLIS_MIN = Duration.ofDays(1).toMillis();

    private static final long WARNING_NANOS = Duration.ofMinutes(1).toNanos();
    /// Each attempt to erase may read a whole segment.
    private static final long ERASURE_RETRY_NANOS = Duration.ofSeconds(30).toNanos();

    private final Trash trash;
    private final Path root;
    private volatile Optional<Long> warnedNanos = Optional.empty();
    private volatile Optional<Long> postponedNanos = Optional.empty();
    private Checked checked = new Checked(TrashPolicy.UNKNOWN, 0);
    /// Until then nothing expires, unless the policy or the items change.
    private long dueMillis;

    private record Checked(TrashPolicy policy, long changes) {}

    public TrashUpkeep(Trash trash, Path root) {
        this.trash = trash;
        this.root = root;
    }

    /// Deletes what has expired, or is erased as a whole. One thread at a time calls it.
    public void expire() {
        var folder = trash.folder(root).orElse(null);
        if (folder == null) {
            return;
        }
        var now = new Checked(
                trash.policy(),
                trash.online().stream().mapToLong(TrashFolder::changes).sum());
        if (!now.equals(checked) || dueMillis <= trash.clock().trustedMillis()) {
            checked = now;
            dueMillis = Long.MAX_VALUE;
            folder.partitions().forEach(id -> expire(folder, id));
        }
        folder.deleteDoomed();
    }

    private boolean isDue(long expiresMillis, long nowMillis) {
        dueMillis = Math.min(dueMillis, expiresMillis);
        return expiresMillis <= nowMillis;
    }

    private void expire(TrashFolder folder, TopicPartition id) {
        var own = new PartitionItems(folder.of(id));
        // The policy comes second, so that it is no older than the one under which these items have entered.
        var policy = trash.policy();
        if (policy.isHeld()) {
            return;
        }
        var topic = policy.topic(id.topicId());
        var erasedEnd = policy.erasedEnd(id);
        var nowMillis = trash.clock().trustedMillis();
        var keepMillis = topic instanceof TrashPolicy.Unknown
                ? Math.max(policy.keepMillis(), UNKNOWN_KEEP_MILLIS_MIN)
                : policy.keepMillis();
        var mayExpire = !policy.restored().contains(id.topicId());
        own.only(TrashItem.Range.class)
                .filter(range -> range.end() <= erasedEnd
                        || keepMillis == 0
                        || (mayExpire && isDue(range.expiresMillis(keepMillis), nowMillis)))
                .forEach(folder::doom);
        var needed = trash.items(id).neededSegments(erasedEnd);
        own.only(TrashItem.Segment.class)
                .filter(segment ->
                        segment.batches().endOffset() <= erasedEnd || (!segment.isInLog() && !needed.contains(segment)))
                .forEach(folder::doom);
        for (var log : own.only(TrashItem.Log.class).toList()) {
            var hasEnded = switch (topic) {
                case TrashPolicy.Erased _ -> true;
                case TrashPolicy.Deleted _ -> false;
                case TrashPolicy.Unknown _, TrashPolicy.Live _, TrashPolicy.Internal _ ->
                    isDue(TrashItem.later(log.sinceMillis(), Math.max(keepMillis, UNKNOWN_KEEP_MILLIS_MIN)), nowMillis);
            };
            if (hasEnded) {
                own.only(TrashItem.Segment.class).filter(log::has).forEach(folder::doom);
                folder.doom(log);
            }
        }
    }

    /// Deletes the segments that the copies of restores have replaced, and returns their size. Thread-safe.
    long freeCopied() {
        var folder = trash.folder(root).orElse(null);
        var copied = trash.copies().copiedIn(root);
        if (folder == null || copied.isEmpty()) {
            return 0;
        }
        for (var segment : copied) {
            markGone(folder, segment);
            folder.doom(segment);
        }
        folder.deleteDoomed();
        return copied.stream().mapToLong(TrashFolder::bytesOf).sum();
    }

    /// Deletes items until this many bytes are freed, and the trash has few enough files. The segments that a restore
    /// has copied go first, then the others by their [EvictionOrder]. Within a rank, the team that holds the most
    /// loses its oldest item. Thread-safe.
    public void evict(long neededBytes) {
        evict(neededBytes > 0 ? neededBytes - freeCopied() : 0, FILES_MAX);
    }

    void evict(long neededBytes, int filesMax) {
        var folder = trash.folder(root).orElse(null);
        if (folder == null || ((neededBytes <= 0 || folder.bytes() == 0) && folder.files() <= filesMax)) {
            return;
        }
        var bytesLeft = neededBytes;
        var filesLeft = folder.files() - filesMax;
        var evictedBefore = folder.evictedBytes();
        var warns = false;
        for (var ranked : inOrderOfEviction(folder, filesLeft > 0)) {
            var item = ranked.item();
            if (filesLeft > 0 || (bytesLeft > 0 && TrashFolder.bytesOf(item) > 0)) {
                if (item instanceof TrashItem.Segment segment) {
                    markGone(folder, segment);
                }
                // A busy queue keeps the trash full for ever, which must not look like a loss.
                var isLoss = ranked.rank() != EvictionOrder.Rank.ROUTINE;
                folder.evict(item, isLoss);
                warns |= isLoss;
                bytesLeft -= TrashFolder.bytesOf(item);
                filesLeft -= TrashFolder.filesOf(item);
            }
        }
        folder.deleteDoomed();
        var nowNanos = trash.clock().nanoTime();
        if (warns && warnedNanos.map(nanos -> nowNanos - nanos > WARNING_NANOS).orElse(true)) {
            warnedNanos = Optional.of(nowNanos);
            LOG.warn(
                    "{}: {} bytes have left the trash before their time, because {}",
                    root,
                    folder.evictedBytes() - evictedBefore,
                    neededBytes > 0 ? "the disk needs the room" : "it has more than " + filesMax + " files");
        }
    }

    private record Ranked(TrashItem item, EvictionOrder.Rank rank) {}

    private List<Ranked> inOrderOfEviction(TrashFolder folder, boolean lacksFiles) {
        var order = new EvictionOrder(trash);
        var teams = trash.policy().teams();
        var byAge = folder.all().stream()
                .map(item -> new Ranked(item, order.of(item)))
                .sorted(Comparator.comparing(Ranked::rank)
                        .thenComparingLong(ranked -> ranked.item().sinceMillis())
                        // A log goes after its segments, whose order stays.
                        .thenComparing(ranked -> !(ranked.item() instanceof TrashItem.Segment)))
                .toList();
        // What each item's team still holds when the item's turn comes.
        var remaining = new IdentityHashMap<Ranked, Long>();
        var held = new HashMap<String, Long>();
        for (var ranked : byAge.reversed()) {
            var item = ranked.item();
            long size = lacksFiles ? TrashFolder.filesOf(item) : TrashFolder.bytesOf(item);
            remaining.put(ranked, held.merge(teams.apply(item.id().topicId()), size, Long::sum));
        }
        return byAge.stream()
                .sorted(Comparator.comparing(Ranked::rank)
                        .thenComparingLong(ranked -> -remaining.getOrDefault(ranked, 0L)))
                .toList();
    }

    /// A segment that was taken before its end has a rewritten successor, which has its offsets without the records. So
    /// an empty file takes the segment's place, and hides these offsets of the successor.
    private void markGone(TrashFolder folder, TrashItem.Segment segment) {
        if (!segment.hasSuccessor()) {
            return;
        }
        try {
            if (!segment.isMark()) {
                folder.create(TrashNames.markOf(segment));
                return;
            }
        } catch (IOException e) {
            LOG.warn("the loss of {} cannot be noted: {}", segment.batches().file(), e.toString());
        }
        cutRanges(folder, segment);
    }

    /// Without a mark, the ranges must give up the segment's offsets.
    private void cutRanges(TrashFolder folder, TrashItem.Segment segment) {
        var end = segment.batches().endOffset();
        for (var range : trash.items(segment.id()).only(TrashItem.Range.class).toList()) {
            var holder = trash.folder(range.folder()).orElse(folder);
            try {
                if (range.end() <= end) {
                    holder.doom(range);
                } else if (range.start() < end) {
                    holder.rename(range, range.startingAt(end));
                }
            } catch (IOException e) {
                LOG.warn("{} leaves the trash: {}", TrashNames.pathOf(range), e.toString());
            }
        }
    }

    /// Whether a file of the trash may still have erased records of the partitions.
    public boolean isErasing(Predicate<TopicPartition> concerned) {
        var policy = trash.policy();
        return trash.folder(root)
                .filter(folder -> folder.all().stream()
                                .filter(item -> concerned.test(item.id()))
                                .anyMatch(item -> mayHaveErased(item, policy))
                        || folder.hasDoomed(concerned))
                .isPresent();
    }

    private static boolean mayHaveErased(TrashItem item, TrashPolicy policy) {
        var erasedEnd = policy.erasedEnd(item.id());
        return switch (item) {
            case TrashItem.Range _ -> false;
            case TrashItem.Segment segment ->
                !segment.isMark() && !segment.batches().isErasedBefore(erasedEnd);
            case TrashItem.Log _ -> erasedEnd == Long.MAX_VALUE;
        };
    }

    /// Returns the rewrites of the segments that have both erased offsets and others. They take long, so they run on
    /// another thread than [#evict], one at a time.
    public List<Runnable> erasures(WorkMemory work, LongPredicate hasRoomFor) {
        if (postponedNanos
                .filter(at -> trash.clock().nanoTime() - at < ERASURE_RETRY_NANOS)
                .isPresent()) {
            return List.of();
        }
        var policy = trash.policy();
        return trash.folder(root).stream()
                .flatMap(folder -> folder.partitions().stream()
                        .filter(policy.erasedBefore()::containsKey)
                        .flatMap(id -> new PartitionItems(folder.of(id)).only(TrashItem.Segment.class))
                        .filter(segment -> mayHaveErased(segment, policy)
                                && policy.erasedEnd(segment.id())
                                        < segment.batches().endOffset())
                        .<Runnable>map(segment ->
                                () -> erase(folder, segment, policy.erasedEnd(segment.id()), work, hasRoomFor)))
                .toList();
    }

    private void erase(
            TrashFolder folder, TrashItem.Segment segment, long end, WorkMemory work, LongPredicate hasRoomFor) {
        try {
            var batches = segment.batches().eraseBefore(trash.storage(), end, work, hasRoomFor);
            var erased = new TrashItem.Segment(segment.id(), root, segment.sinceMillis(), batches, segment.isInLog());
            if (!folder.replace(segment, erased)) {
                // The segment was removed meanwhile, and the rewrite may have brought its file back.
                folder.add(erased);
                folder.doom(erased);
            }
        } catch (SystemLimitException e) {
            LOG.warn("{} is erased later: {}", segment.batches().file(), e.getMessage());
            postponedNanos = Optional.of(trash.clock().nanoTime());
        } catch (IOException e) {
            LOG.warn(
                    "{} leaves the trash, because it cannot be erased in part: {}",
                    segment.batches().file(),
                    e.toString());
            markGone(folder, segment);
            folder.evict(segment, true);
        }
    }
}
