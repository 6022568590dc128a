package io.weirlog.server.trash;

import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.v1.MissingCause;
import io.weirlog.v1.MissingRange;
import io.weirlog.v1.RestoreProgress;
import io.weirlog.v1.RestoreResponse;
import io.weirlog.v1.RestoredPartition;
import io.weirlog.v1.RestoredTopic;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Sends the notes, the progress and the result of a restore to its caller. Thread-safe.
public final class RestoreReporter {
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MISSING_RANGES_MAX = 100;

    /// The ranges that turned out to be unreadable, by partition.
    private final Map<Integer, List<TrashedPartition.Gap>> unread = new ConcurrentHashMap<>();

    // The monitor guards these fields and the responses.
    private final Consumer<RestoreResponse> responses;
    private final Set<String> notes = new HashSet<>();
    private final RestoreProgress.Builder progress =
            RestoreProgress.newBuilder().setTopicsTotal(1);
    private long reportedNanos = System.nanoTime() - PROGRESS_NANOS;

    public RestoreReporter(Consumer<RestoreResponse> responses) {
        this.responses = responses;
    }

    /// Sends a note, unless it was sent before.
    public synchronized void note(String text) {
        if (notes.add(text)) {
            send(RestoreResponse.newBuilder().setNote(text));
        }
    }

    public synchronized void expect(long bytes) {
        progress.setBytesTotal(bytes);
    }

    public synchronized void advance(long bytes) {
        progress.setBytesDone(Math.min(progress.getBytesDone() + bytes, progress.getBytesTotal()));
        if (System.nanoTime() - reportedNanos >= PROGRESS_NANOS) {
            reportedNanos = System.nanoTime();
            send(RestoreResponse.newBuilder().setProgress(progress));
        }
    }

    /// Remembers an unreadable range for the result, and returns whether it is the first.
    public boolean addUnread(int partition, TrashedPartition.Gap gap) {
        boolean isFirst = unread.isEmpty();
        unread.merge(
                partition,
                List.of(gap),
                (old, added) -> Stream.concat(old.stream(), added.stream())
                        .distinct()
                        .limit(MISSING_RANGES_MAX)
                        .toList());
        return isFirst;
    }

    /// Adds the offsets that failovers have skipped in a partition of the topic with these configs.
    public static RestoredPartition withGaps(RestoredPartition partition, Map<String, String> configs) {
        var gaps = TopicConfigs.gaps(configs).of(partition.getPartition());
        return partition.toBuilder()
                .setGapOffsets(gaps.skipped(partition.getStartOffset(), partition.getEndOffset()))
                .build();
    }

    /// @param position the log end of the copy before this attempt
    public RestoredPartition describe(int number, TrashedPartition partition, long position) {
        var result = RestoredPartition.newBuilder()
                .setPartition(number)
                .setStartOffset(partition.start())
                .setEndOffset(Math.max(partition.end(), position))
                .setSizeBytes(partition.bytesFrom(0));
        Stream.concat(partition.gapsFrom(position), unread.getOrDefault(number, List.of()).stream())
                .limit(MISSING_RANGES_MAX)
                .forEach(gap -> result.addMissing(MissingRange.newBuilder()
                        .setStartOffset(gap.start())
                        .setEndOffset(gap.end())
                        .setCause(
                                gap.isLoss() ? MissingCause.MISSING_CAUSE_LOST : MissingCause.MISSING_CAUSE_NOT_KEPT)));
        return result.build();
    }

    public void finish(RestoredTopic.Builder result) {
        send(RestoreResponse.newBuilder().setTopic(result));
    }

    private synchronized void send(RestoreResponse.Builder response) {
        responses.accept(response.build());
    }
}
