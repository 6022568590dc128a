package io.weirlog.coordinator.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A group as large as one may be, all of whose members start at once: after a deployment, or a failure of its
/// network.
@Tag("slow")
class LargeGroupTest {
    private static final int MEMBERS = 1_000;
    private static final int PARTITIONS = 10_000;
    /// So many requests a coordinator gets in a millisecond.
    private static final int REQUESTS_PER_MILLI = 2;

    private final GroupBench bench = new GroupBench(GroupConfig.DEFAULT, PARTITIONS);
    private final Map<MemberId, Integer> epochs = new HashMap<>();
    private final ArrayDeque<GroupReply.Membership> told = new ArrayDeque<>();
    private int requests;

    /// Every change of an assignment wakes its member, which asks again: where a group is shared out anew with each
    /// member that joins, the work grows with the square of their number, and members are fenced before they are
    /// heard.
    @Test
    @Timeout(60)
    void settlesAfterAllHaveStartedAtOnce() {
        for (int i = 0; i < MEMBERS; i++) {
            bench.join("m" + i);
            hear();
        }
        while (!bench.describe().reason().isEmpty()) {
            bench.pass(100);
            hear();
        }
        var owned = new HashSet<TopicPartition>();
        for (var member : bench.describe().members()) {
            var own = member.current().assigned().keySet();
            assertEquals(PARTITIONS / MEMBERS, own.size());
            owned.addAll(own);
        }
        assertEquals(PARTITIONS, owned.size());
        assertTrue(bench.log.size() < 40 * MEMBERS, () -> bench.log.size() + " records");
    }

    /// Brings answers to their members, who do as they are told and ask for news.
    private void hear() {
        take();
        while (!told.isEmpty()) {
            var news = told.removeFirst();
            if (epochs.getOrDefault(news.member(), 0) <= news.epoch()) {
                epochs.put(news.member(), news.epoch());
                ask(news.member(), news.epoch(), news.assigned());
            }
            take();
        }
    }

    private void ask(MemberId member, int epoch, NavigableSet<TopicPartition> owned) {
        if (++requests % REQUESTS_PER_MILLI == 0) {
            bench.pass(1);
        }
        assertTrue(
                requests < 20 * MEMBERS,
                () -> "%d members have joined, with %d requests and %d records, and have not settled"
                        .formatted(epochs.size(), requests, bench.log.size()));
        bench.ask(GroupBench.heartbeat(member.value(), epoch, Collections.unmodifiableNavigableSet(owned), 3_000));
    }

    private void take() {
        bench.late.forEach(answer -> {
            if (answer.reply() instanceof GroupReply.Membership news) {
                told.add(news);
            }
        });
        bench.late.clear();
    }
}
