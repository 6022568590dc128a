package io.weirlog.deploy.chaos.judge;

import io.weirlog.deploy.chaos.judge.Event.Item;
import io.weirlog.deploy.chaos.judge.Event.Place;
import io.weirlog.deploy.chaos.judge.Finding.Kind;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A compacted topic ends with the last acknowledged write of each key, or with a write of unknown outcome, which may
/// arrive late. The history must come from one writer that awaits each answer, and tombstones must not expire.
final class TableRules {
    private TableRules() {}

    static void check(Recording recording, Findings findings) {
        var writes = new Writes(recording, findings);
        writes.checkNothingAdded();
        var table = lastByKey(writes.items(Place.INPUT));
        lastByKey(writes.acknowledged().stream()).forEach((key, expected) -> {
            var found = table.get(key);
            boolean deleted = expected.value().isEmpty();
            if (found == null && !deleted) {
                findings.add(Kind.LOST, "%s was acknowledged and its key is gone", expected);
            } else if (found != null && !found.equals(expected) && writes.isAcknowledged(found)) {
                findings.add(
                        deleted ? Kind.DELETED_KEY_RETURNED : Kind.STALE_VALUE,
                        "the table has %s instead of %s",
                        found,
                        expected);
            }
        });
        long removed = writes.acknowledged().size()
                - writes.items(Place.INPUT).filter(writes::isAcknowledged).count();
        findings.count("records", writes.acknowledged().size());
        findings.count("records removed by compaction", removed);
        if (removed == 0 && recording.isLong()) {
            findings.add(Kind.VACUOUS, "nothing was compacted");
        }
    }

    private static Map<String, Item> lastByKey(Stream<Item> items) {
        return items.collect(Collectors.toMap(Item::key, item -> item, (_, later) -> later, LinkedHashMap::new));
    }
}
