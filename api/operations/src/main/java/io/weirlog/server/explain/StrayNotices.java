package io.weirlog.server.explain;

import io.weirlog.server.config.Units;
import java.util.List;

/// Reports the space that stray directories take. They harm nothing, so they are notices and not problems.
public final class StrayNotices {
    private static final int NAMED_MAX = 10;

    private StrayNotices() {}

    /// One sentence for each data directory that has strays.
    public static List<String> of(Snapshot snapshot) {
        var advice = snapshot.image().isRecovering()
                ? "they may hold the last copy of records, so keep them during the recovery"
                : "delete these directories unless you need them, with `weirlog disk delete-stray`";
        return snapshot.answers().reports().stream()
                .flatMap(report -> report.vitals().getRoomsList().stream()
                        .filter(room -> room.getStrayBytes() > 0)
                        .map(room -> "broker %s keeps %s in %s/*.stray*: %s"
                                .formatted(
                                        report.broker(),
                                        Units.showSize(room.getStrayBytes()),
                                        room.getDirectory(),
                                        advice)))
                .limit(NAMED_MAX)
                .toList();
    }
}
