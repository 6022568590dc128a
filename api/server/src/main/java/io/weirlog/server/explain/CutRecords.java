package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.KeptTail;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.directory.KeptTails.Risk;
import io.weirlog.replication.directory.KeptTails.Tail;
import io.weirlog.v1.HealthProblem;
import io.weirlog.v1.HealthProblemKind;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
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
        var copies = snapshot.answers().reports().stream()
                .flatMap(report -> report.vitals().keptTails().stream().map(tail -> Copy.of(report.broker(), tail)))
                .toList();
        return copies.stream()
                .filter(copy -> copy.isLost(copies, tail -> partitionOf(snapshot, tail)) == lost)
                .map(copy -> "broker %s keeps offsets %s to %s in %s"
                        .formatted(
                                copy.broker(),
                                copy.report().getStartOffset(),
                                copy.report().getEndOffset() - 1,
                                copy.report().getDirectory()));
    }

    private static Optional<PartitionImage> partitionOf(Snapshot snapshot, Tail tail) {
        return snapshot.image().topic(tail.topicId()).stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> tail.directory().toString().endsWith("-" + partition.partition()))
                .findFirst();
    }

    record Copy(BrokerId broker, KeptTail report, Optional<Tail> tail) {
        static Copy of(BrokerId broker, KeptTail report) {
            return new Copy(broker, report, Tail.at(Path.of(report.getDirectory())));
        }

        /// Suspect records count as lost until all replicas follow the leader, and after that if another has cut them.
        boolean isLost(List<Copy> all, Function<Tail, Optional<PartitionImage>> partitions) {
            if (report.getLost() || tail.isEmpty() || tail.get().risk() != Risk.SUSPECT) {
                return report.getLost();
            }
            return partitions
                    .apply(tail.get())
                    .filter(partition ->
                            !partition.inSyncReplicas().containsAll(partition.replicas()) || isAlsoCutBy(all))
                    .isPresent();
        }

        private boolean isAlsoCutBy(List<Copy> all) {
            return all.stream()
                    .filter(other -> !other.broker.equals(broker))
                    .flatMap(other -> other.tail.stream())
                    .anyMatch(tail.orElseThrow()::overlaps);
        }
    }
}
