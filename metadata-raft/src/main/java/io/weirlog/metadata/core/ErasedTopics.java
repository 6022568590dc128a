package io.weirlog.metadata.core;

import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TrashEntry;
import io.weirlog.metadata.image.TrashTable;
import java.util.HashSet;
import java.util.List;

/// Records which deleted topics were erased on request. A topic also leaves the trash when it expires, when the trash
/// is full or switched off, and when it is restored. None of that may erase a standby's copy (Y7).
final class ErasedTopics {
    private ErasedTopics() {}

    /// @param state the state before the erasures
    /// @param trash the table after them
    static TrashTable recorded(MetadataState state, TrashTable trash, List<TrashRequest.Erasure> erasures) {
        if (!state.has(Feature.MIRRORED_DELETIONS) || state.site().role() == SiteImage.Role.REHEARSING) {
            return trash;
        }
        var deleted = new HashSet<>(state.topics().deleted());
        var erased = trash.erased()
                .plusAll(erasures.stream()
                        .map(TrashRequest.Erasure::topic)
                        .filter(id -> deleted.contains(id) && trash.entry(id).isEmpty())
                        // The unfinished copy of a restore leaves its source as it is.
                        .filter(id -> state.trash()
                                .entry(id)
                                .flatMap(TrashEntry::deletion)
                                .flatMap(TrashEntry.Deletion::copyOf)
                                .isEmpty())
                        .toList());
        return trash.withErased(
                erased.size() > MetadataLimits.DELETED_TOPICS_MAX
                        ? erased.minusAll(erased.stream()
                                .filter(id -> !deleted.contains(id))
                                .toList())
                        : erased);
    }
}
