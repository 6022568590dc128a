package io.weirlog.server.explain.text;

import io.weirlog.common.BrokerId;
import io.weirlog.server.explain.finding.AccessFinding;
import io.weirlog.server.explain.finding.ArchiveFinding;
import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.finding.GroupFinding;
import io.weirlog.server.explain.finding.HealFinding;
import io.weirlog.server.explain.finding.PartitionFinding;
import io.weirlog.server.explain.finding.PartitionName;
import io.weirlog.server.explain.finding.QueueFinding;
import io.weirlog.server.explain.finding.QuotaFinding;
import io.weirlog.server.explain.finding.RecoveryFinding;
import io.weirlog.server.explain.finding.SetupFinding;
import io.weirlog.server.explain.finding.ThrottleFinding;
import io.weirlog.server.explain.finding.TransactionFinding;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// Turns findings into text with a cause and a remedy.
public final class FindingTexts {
    private static final int NAMED_MAX = 5;

    private FindingTexts() {}

    public static FindingText of(Finding finding) {
        return switch (finding) {
            case ClusterFinding cluster -> ClusterTexts.of(cluster);
            case PartitionFinding partition -> PartitionTexts.of(partition);
            case QuotaFinding quota -> QuotaTexts.of(quota);
            case ThrottleFinding throttle -> QuotaTexts.of(throttle);
            case ArchiveFinding archive -> ArchiveTexts.of(archive);
            case SetupFinding setup -> SetupTexts.of(setup);
            case HealFinding heal -> HealTexts.of(heal);
            case RecoveryFinding recovery -> RecoveryTexts.of(recovery);
            case QueueFinding queue -> QueueTexts.of(queue);
            case GroupFinding group -> GroupTexts.of(group);
            case TransactionFinding transaction -> TransactionTexts.of(transaction);
            case AccessFinding access -> AccessTexts.of(access);
        };
    }

    /// Lists the first `NAMED_MAX` items, followed by a count of the rest.
    public static String names(Collection<?> things) {
        var named = things.stream().limit(NAMED_MAX).map(Object::toString).collect(Collectors.joining(", "));
        return things.size() > NAMED_MAX ? named + " and " + (things.size() - NAMED_MAX) + " more" : named;
    }

    /// Names the partitions that the caller may see. There may be others, so an empty list gets a generic phrase.
    static String partitions(Collection<PartitionName> partitions) {
        return partitions.isEmpty() ? "its partitions" : names(partitions);
    }

    /// Returns text such as "broker 1", or "brokers 1, 2".
    public static String brokers(List<?> ids) {
        return (ids.size() == 1 ? "broker " : "brokers ") + names(ids);
    }

    public static String count(long count, String one) {
        return count + " " + one + (count == 1 ? "" : "s");
    }

    /// Formats a duration with at most two units, for readability.
    public static String time(Duration time) {
        if (time.toDays() > 1) {
            return time.toDays() + " days";
        }
        if (time.toHours() > 0) {
            return time.toHours() + " h " + time.toMinutesPart() + " min";
        }
        if (time.toMinutes() > 0) {
            return time.toMinutes() + " min " + time.toSecondsPart() + " s";
        }
        return time.toSeconds() > 9 ? time.toSeconds() + " s" : time.toMillis() + " ms";
    }

    public static String nodes(List<BrokerId> ids) {
        return (ids.size() == 1 ? "node " : "nodes ") + names(ids);
    }
}
