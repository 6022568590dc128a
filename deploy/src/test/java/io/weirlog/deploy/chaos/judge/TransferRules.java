package io.weirlog.deploy.chaos.judge;

import io.weirlog.deploy.chaos.judge.Event.Place;
import io.weirlog.deploy.chaos.judge.Finding.Kind;
import java.util.HashMap;
import java.util.HashSet;

/// A transfer's debit and credit are stored together or not at all, so the accounts balance. A reader of committed
/// records gets exactly those, and a copy that commits its offsets in its transactions has each once.
final class TransferRules {
    private TransferRules() {}

    static void check(Recording recording, Findings findings) {
        var writes = new Writes(recording, findings);
        writes.checkNothingAdded();
        writes.checkNothingMissing();
        writes.checkProcessedOnce();
        checkReader(recording, findings);
        recording
                .all(Event.Ended.class)
                .forEach(ended -> findings.count(
                        switch (ended.outcome()) {
                            case WRITTEN -> "committed transactions";
                            case NOT_WRITTEN -> "aborted transactions";
                            case UNKNOWN -> "transactions in doubt";
                        },
                        1));
    }

    private static void checkReader(Recording recording, Findings findings) {
        var stored = recording.stored(Place.INPUT);
        var unread = new HashSet<>(stored);
        var lastOffsets = new HashMap<Integer, Long>();
        recording.all(Event.Seen.class).map(Event.Seen::row).forEach(row -> {
            var last = lastOffsets.put(row.partition(), row.offset());
            if (last != null && row.offset() <= last) {
                findings.add(Kind.WENT_BACK, "the reader got %s after offset %d", row, last);
            }
            if (!unread.remove(row) && !stored.contains(row)) {
                findings.add(Kind.UNCOMMITTED_READ, "the reader got %s, which the final read lacks", row);
            }
        });
        stored.stream()
                .filter(unread::contains)
                .forEach(row -> findings.add(Kind.SKIPPED, "the reader never got %s", row));
    }
}
