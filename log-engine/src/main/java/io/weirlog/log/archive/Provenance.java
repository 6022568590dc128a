package io.weirlog.log.archive;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Facts from outside the store that distinguish a partition's objects from those of other histories.
///
/// @param archiveIds the archive ids of the topics from which this one was restored
/// @param epochs returns the leader epoch of a committed offset, if a replica knows it
public record Provenance(
        List<TopicId> archiveIds, Optional<Restore> restore, Function<Offset, Optional<LeaderEpoch>> epochs) {
    public static final Provenance UNKNOWN = new Provenance(List.of(), Optional.empty(), _ -> Optional.empty());

    /// The source's objects are this partition's up to `end`. Later ones continue the source's own history.
    ///
    /// @param folder the folder of the source's partition
    public record Restore(String folder, Offset end) {}

    boolean confirms(ArchivedObject object) {
        return sourceOf(object)
                .filter(source -> !object.end().isAfter(source.end()))
                .isPresent();
    }

    boolean excludes(ArchivedObject object) {
        return sourceOf(object).isPresent() && !confirms(object);
    }

    private Optional<Restore> sourceOf(ArchivedObject object) {
        return restore.filter(source -> object.key().startsWith(source.folder()));
    }
}
