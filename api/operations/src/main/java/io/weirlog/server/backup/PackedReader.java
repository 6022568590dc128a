package io.weirlog.server.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.common.TopicPartition;
import io.weirlog.server.Uuids;
import io.weirlog.storage.v1.CheckpointPosition;
import io.weirlog.storage.v1.CheckpointReader;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An encoded group or queue. One broker holds the positions of the whole cluster, and decoded ones would take four
/// times the heap.
public record PackedReader(ByteString bytes) {
    public static PackedReader of(CheckpointReader reader) {
        return new PackedReader(reader.toByteString());
    }

    public static Map<String, PackedReader> byTitle(List<PackedReader> readers) {
        var byTitle = new HashMap<String, PackedReader>();
        readers.forEach(reader -> byTitle.put(ReaderSurvey.title(reader.unpack()), reader));
        return byTitle;
    }

    /// Combines each position with this reader's position in an earlier checkpoint.
    public PackedReader combinedWith(
            Map<String, PackedReader> earlier,
            BiFunction<CheckpointPosition, Optional<CheckpointPosition>, CheckpointPosition> combine) {
        var reader = unpack();
        var then = new HashMap<TopicPartition, CheckpointPosition>();
        Optional.ofNullable(earlier.get(ReaderSurvey.title(reader)))
                .ifPresent(known -> known.unpack().getPositionsList().forEach(one -> then.put(partition(one), one)));
        var next = reader.toBuilder().clearPositions();
        reader.getPositionsList()
                .forEach(now -> next.addPositions(combine.apply(now, Optional.ofNullable(then.get(partition(now))))));
        return of(next.build());
    }

    /// Moves a position back to an earlier one, so that it counts no work as done which either of them lacks.
    public static CheckpointPosition lowered(CheckpointPosition now, CheckpointPosition then) {
        if (reached(now) <= then.getOffset()) {
            return now;
        }
        var lowered = now.toBuilder().clearProgress();
        if (then.getOffset() <= now.getOffset()) {
            lowered.setOffset(then.getOffset()).setNote(then.getNote());
            // Otherwise a seek has reopened jobs that were finished then.
            if (then.hasProgress() && reached(then) <= reached(now)) {
                lowered.setProgress(then.getProgress());
            }
        }
        return lowered.build();
    }

    /// Returns the offset from which on the reader has done nothing.
    private static long reached(CheckpointPosition position) {
        return Math.max(position.getOffset(), position.getProgress().getNextOffset());
    }

    /// Adds the position 0 in those of the partitions in which the reader has none.
    public PackedReader withStarts(Stream<TopicPartition> partitions) {
        var reader = unpack().toBuilder();
        var known = reader.getPositionsList().stream()
                .map(PackedReader::partition)
                .collect(Collectors.toCollection(HashSet::new));
        partitions
                .filter(known::add)
                .forEach(id -> reader.addPositionsBuilder()
                        .setTopicId(Uuids.bytes(id.topicId()))
                        .setPartition(id.partition()));
        return of(reader.build());
    }

    Stream<TopicPartition> partitions() {
        return unpack().getPositionsList().stream().map(PackedReader::partition);
    }

    private static TopicPartition partition(CheckpointPosition position) {
        return PartitionEnds.partition(position.getTopicId(), position.getPartition());
    }

    public CheckpointReader unpack() {
        try {
            return CheckpointReader.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}
