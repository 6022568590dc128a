package io.weirlog.deploy.chaos.judge;

import io.weirlog.deploy.chaos.judge.Finding.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;

/// Acknowledged records are stored once and in order, and readers get exactly the log.
final class LogRules {
    private LogRules() {}

    static void check(Recording recording, int acksMin, Findings findings) {
        HistoryChecker.check(entries(recording), acksMin, findings);
        var stored = recording
                .entries(Entry.FinalRead.class)
                .map(Entry.FinalRead::value)
                .collect(Collectors.toSet());
        // A record without an offset may be among the expired ones.
        var hasExpired = recording.entries(Entry.StartSeen.class).anyMatch(start -> start.offset() > 0);
        recording
                .all(Event.AckedWithoutOffset.class)
                .filter(acked -> !hasExpired && !stored.contains(acked.value()))
                .forEach(acked -> findings.add(Kind.LOST, "%s was acknowledged and is not stored", acked.value()));
        findings.count("records", stored.size());
    }

    /// A send that its producer gave up may arrive after later ones, so it becomes a process of its own.
    private static List<Entry> entries(Recording recording) {
        var unknown = recording
                .entries(Entry.SendUnknown.class)
                .map(Entry.SendUnknown::send)
                .collect(Collectors.toSet());
        return recording
                .entries(Entry.class)
                .filter(entry -> !(entry instanceof Entry.SendUnknown))
                .map(entry -> entry instanceof Entry.SendInvoked(var process, var send, var partition, var value)
                                && unknown.contains(send)
                        ? new Entry.SendInvoked(process + "/" + send, send, partition, value)
                        : entry)
                .toList();
    }

    static void checkArchiveWasRead(Recording recording, Findings findings) {
        var localStarts = new HashMap<Integer, Long>();
        long reads = 0;
        for (var timed : recording.events()) {
            if (timed.event() instanceof Event.LocalStart(var partition, var offset)) {
                localStarts.put(partition, offset);
            } else if (timed.event() instanceof Event.Log(Entry.Polled polled)
                    && polled.offset() < localStarts.getOrDefault(polled.partition(), 0L)) {
                reads++;
            }
        }
        findings.count("reads of archived records", reads);
        if (reads == 0 && recording.isLong()) {
            findings.add(Kind.VACUOUS, "no record was read after it had left the disks");
        }
    }
}
