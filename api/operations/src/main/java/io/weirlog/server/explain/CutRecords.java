package io.weirlog.server.explain;

import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.v1.HealthProblem;
import io.weirlog.v1.HealthProblemKind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reports the records that replicas have truncated from their logs and kept aside (R13).
public final class CutRecords {
    private static final int NAMED_MAX = 10;
    private static final String REMEDY =
            "Read them with: weirlog log export TOPIC DIR. Then run `weirlog disk delete-stray DIR`.";

    private CutRecords() {}

    /// The records that partitions have probably lost.
    public static Optional<HealthProblem> problem(Snapshot snapshot) {
        var lost = lines(snapshot, true).toList();
        if (lost.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(HealthProblem.newBuilder()
                .setKind(HealthProblemKind.HEALTH_PROBLEM_KIND_CUT_RECORDS)
                .setCount(lost.size())
                .setMessage("records that may have been acknowledged were cut from "
                        + FindingTexts.count(lost.size(), "log")
                        + ":\n  "
                        + String.join("\n  ", lost.stream().limit(NAMED_MAX).toList()) + "\n  " + REMEDY)
                .build());
    }

    /// The records that were kept as a precaution, or whose topic is deleted.
    public static List<String> notices(Snapshot snapshot) {
        return lines(snapshot, false)
                .limit(NAMED_MAX)
                .map(line -> line + ", which were cut from its log. " + REMEDY)
                .toList();
    }

    private static Stream<String> lines(Snapshot snapshot, boolean lost) {
        return snapshot.answers().reports().stream()
                .flatMap(report -> report.vitals().getKeptTailsList().stream()
                        .filter(tail -> tail.getLost() == lost)
                        .map(tail -> "broker %s keeps offsets %s to %s in %s"
                                .formatted(
                                        report.broker(),
                                        tail.getStartOffset(),
                                        tail.getEndOffset() - 1,
                                        tail.getDirectory())));
    }
}
