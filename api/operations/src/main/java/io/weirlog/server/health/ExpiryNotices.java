package io.weirlog.server.health;

import io.weirlog.internal.v1.ExpiredRecords;
import io.weirlog.server.explain.Snapshot;
import io.weirlog.server.partition.ExpiredAppends;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Names the topics that receive expired records. A writer may intend that, so these are notices and not problems.
public final class ExpiryNotices {
    private static final int NAMED_MAX = 10;

    private ExpiryNotices() {}

    /// @param seesTopic whether the caller may see a topic
    public static List<String> of(Snapshot snapshot, Predicate<String> seesTopic) {
        var topics = new TreeMap<String, ExpiredRecords>();
        snapshot.answers().reports().stream()
                .flatMap(report -> report.clients().getExpiredList().stream())
                .filter(one -> seesTopic.test(one.getTopic()))
                .forEach(one -> topics.merge(one.getTopic(), one, ExpiryNotices::sum));
        return topics.values().stream()
                .limit(NAMED_MAX)
                .map(one -> String.format(
                        Locale.ROOT,
                        "topic %s has received records (%,d lately) %s",
                        one.getTopic(),
                        one.getRecords(),
                        ExpiredAppends.problem(one.getTopic(), one.getTimestampMillis())))
                .toList();
    }

    private static ExpiredRecords sum(ExpiredRecords one, ExpiredRecords other) {
        return one.toBuilder().setRecords(one.getRecords() + other.getRecords()).build();
    }
}
