package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.ArchiveHead;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.DeletedArchive;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A4 for clusters that share a store: none deletes an object that a head of a living history names.
///
/// A history lives whether or not its cluster runs, until the operator gives it up by an adoption.
final class LivingHistories {
    private final SimStore store;
    private final Map<String, Set<String>> needs = new LinkedHashMap<>();
    private final Map<ArchiveHead, List<String>> keys = new HashMap<>();

    LivingHistories(SimStore store) {
        this.store = store;
    }

    /// An older copy may begin with heads whose objects are gone.
    void add(String history, MetadataState state) {
        needs.put(history, namedBy(state));
    }

    void remove(String history) {
        needs.remove(history);
    }

    void committed(String history, MetadataState state) {
        needs.computeIfPresent(history, (_, before) -> {
            var named = namedBy(state);
            named.forEach(key -> check(
                    before.contains(key) || !store.needed.isDoomed(key),
                    "A4: a head of %s names %s, which a sweep has deleted",
                    history,
                    key));
            return named;
        });
    }

    void deleting(String key) {
        needs.forEach((history, named) -> check(
                !named.contains(key), "A4: %s deletes %s, which a head of %s names", SimHost.running(), key, history));
    }

    /// An unfinished restore has promised nothing yet.
    private Set<String> namedBy(MetadataState state) {
        return Stream.concat(
                        state.archives().deleted().stream().map(DeletedArchive::topic),
                        MetadataImage.of(state).topics().stream())
                .filter(topic -> !topic.configs().containsKey(TopicConfigs.IMPORTING))
                .flatMap(topic -> topic.archive().heads().values().stream())
                .flatMap(head -> keys
                        .computeIfAbsent(
                                head, _ -> StoredHead.read(store.ever, head).keys())
                        .stream())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
