package io.weirlog.deploy.chaos.judge;

import io.weirlog.deploy.chaos.judge.Event.Item;
import io.weirlog.deploy.chaos.judge.Event.Outcome;
import io.weirlog.deploy.chaos.judge.Event.Place;
import io.weirlog.deploy.chaos.judge.Event.Row;
import io.weirlog.deploy.chaos.judge.Finding.Kind;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The atomic writes of a history, and the rules that transactions, tables and queues share.
final class Writes {
    private final Recording recording;
    private final Findings findings;
    private final Map<Item, Outcome> outcomes = new LinkedHashMap<>();

    Writes(Recording recording, Findings findings) {
        this.recording = recording;
        this.findings = findings;
        var ends = recording.all(Event.Ended.class).collect(Collectors.toMap(Event.Ended::write, Event.Ended::outcome));
        recording
                .all(Event.Invoked.class)
                .forEach(invoked -> invoked.items()
                        .forEach(item -> outcomes.put(item, ends.getOrDefault(invoked.write(), Outcome.UNKNOWN))));
    }

    /// Returns the acknowledged items in the order of their invocations.
    List<Item> acknowledged() {
        return outcomes.keySet().stream().filter(this::isAcknowledged).toList();
    }

    boolean isAcknowledged(Item item) {
        return outcomes.get(item) == Outcome.WRITTEN;
    }

    /// The input has only items that may have been written, each once.
    void checkNothingAdded() {
        var seen = new HashSet<Item>();
        for (var row : recording.stored(Place.INPUT)) {
            if (!outcomes.containsKey(row.item())) {
                findings.add(Kind.PHANTOM, "%s was never sent", row);
            } else if (outcomes.get(row.item()) == Outcome.NOT_WRITTEN) {
                findings.add(Kind.FAILED_BUT_PRESENT, "%s was aborted or refused", row);
            } else if (!seen.add(row.item())) {
                findings.add(Kind.DUPLICATE, "%s is a second copy", row);
            }
        }
    }

    /// The input has all acknowledged writes, and no write in part.
    void checkNothingMissing() {
        var stored = items(Place.INPUT).collect(Collectors.toSet());
        recording.all(Event.Invoked.class).map(Event.Invoked::items).forEach(items -> {
            var present = items.stream().filter(stored::contains).toList();
            if (present.isEmpty() && isAcknowledged(items.getFirst())) {
                findings.add(Kind.LOST, "%s was acknowledged and is not stored", items);
            } else if (!present.isEmpty() && present.size() < items.size()) {
                findings.add(Kind.TORN_TRANSACTION, "only %s of %s is stored", present, items);
            }
        });
    }

    /// Each item of the input has exactly one result or dead letter.
    void checkProcessedOnce() {
        var results = Stream.concat(items(Place.OUTPUT), items(Place.DEAD))
                .collect(Collectors.groupingBy(item -> item, LinkedHashMap::new, Collectors.counting()));
        items(Place.INPUT).distinct().forEach(item -> {
            var count = results.remove(item);
            if (count == null) {
                findings.add(Kind.NOT_PROCESSED, "%s has no result or dead letter", item);
            } else if (count > 1) {
                findings.add(Kind.PROCESSED_TWICE, "%s has %d results or dead letters", item, count);
            }
        });
        results.keySet()
                .forEach(item -> findings.add(Kind.UNCOMMITTED_READ, "%s was processed and is not in the input", item));
    }

    Stream<Item> items(Place place) {
        return recording.stored(place).stream().map(Row::item);
    }
}
