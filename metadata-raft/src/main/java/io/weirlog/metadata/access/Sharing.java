package io.weirlog.metadata.access;

import java.util.List;
import org.pcollections.TreePSet;

/// What the mirror has noted in a standby about its entries. It stays after a promotion, because the former primary
/// learns from it which of its entries this cluster has had.
///
/// @param imports how many changes mirrors have made. Each names this number, so a late one is refused
/// @param marks the mirror's hashes of the entries that both sites have had. It removes no other entry
public record Sharing(long imports, TreePSet<Long> marks) {
    public static final Sharing NONE = new Sharing(0, TreePSet.empty());

    /// Returns the event that leads here from [#NONE].
    public AccessEvent.SharingChanged creation() {
        return new AccessEvent.SharingChanged(imports, List.of(), List.copyOf(marks));
    }

    public Sharing evolve(AccessEvent.SharingChanged event) {
        return new Sharing(event.imports(), marks.minusAll(event.removed()).plusAll(event.added()));
    }
}
