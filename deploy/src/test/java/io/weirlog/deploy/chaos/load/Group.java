package io.weirlog.deploy.chaos.load;

import io.weirlog.deploy.chaos.judge.Activity;
import io.weirlog.deploy.chaos.judge.Entry;
import io.weirlog.deploy.chaos.judge.Event;
import io.weirlog.deploy.chaos.judge.Event.Row;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Records what the members of one group read and commit. Each partition must make progress by itself.
final class Group {
    private final Recorder recorder;
    private final String name;
    private final Map<Integer, Long> readEnds = new HashMap<>();
    /// The pairs of member and partition that have had no record since their assignment.
    private final Set<Map.Entry<String, Integer>> fresh = new HashSet<>();

    Group(Recorder recorder, String name) {
        this.recorder = recorder;
        this.name = name;
        recorder.lane(name, Activity.GROUPS, 0);
    }

    String id() {
        return "load-" + name;
    }

    synchronized void assigned(String member, int partition) {
        fresh.add(Map.entry(member, partition));
        recorder.add(new Event.Assigned(id(), member, partition));
    }

    synchronized void polled(String member, Row row) {
        if (fresh.remove(Map.entry(member, row.partition()))) {
            recorder.add(new Entry.Positioned(member, row.partition(), row.offset()));
        }
        recorder.add(new Entry.Polled(
                member, row.partition(), row.offset(), row.item().value()));
        if (!hasReached(row)) {
            readEnds.put(row.partition(), row.offset() + 1);
            recorder.received(recorder.lane(name, Activity.GROUPS, row.partition()), row.item());
        }
    }

    /// Records the rows of a poll, and commits the offsets after them by partition.
    void process(String member, List<Row> rows, Consumer<Map<Integer, Long>> commit) {
        if (rows.isEmpty()) {
            return;
        }
        rows.forEach(row -> polled(member, row));
        var offsets = rows.stream().collect(Collectors.toMap(Row::partition, row -> row.offset() + 1, Math::max));
        boolean confirmed = false;
        try {
            commit.accept(offsets);
            confirmed = true;
        } finally {
            for (var offset : offsets.entrySet()) {
                recorder.add(new Event.Committed(id(), offset.getKey(), offset.getValue(), confirmed));
            }
        }
    }

    synchronized boolean hasReached(Row row) {
        return row.offset() < readEnds.getOrDefault(row.partition(), 0L);
    }
}
