package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.problemOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.CutRecordsRequest;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Every replica obeys a cut (R14).
@Tag("slow")
@VirtualTime
class CutRecordsTest extends MarkedTopic {
    private static final String DEMOTED = "demoted/0";

    @Test
    void aReplicaThatWasAwayDropsTheRecordsOfEveryCutThatItMissed() {
        start(new VirtualCluster(3, 3));
        node.createOn(TOPIC, 3, 1, 2);
        write("a", "b", "cut", "cut", "cut");
        cluster.runFor(Duration.ofSeconds(10)); // The brokers save their watermarks.
        cluster.kill(3);
        close(DEMOTED);
        cut(DEMOTED, 2);
        open();
        write("c", "d", "cut");
        close(DEMOTED);
        cut(DEMOTED, 4);
        open();

        cluster.start(3);
        node.awaitInSync(TOPIC, 3);
        assertEquals(0, cluster.node(3).samples("weirlog_partitions_cut", "").sum());
        node = cluster.node(3);
        cluster.runFor(Duration.ofSeconds(35)); // The preferred leader takes over again.
        await(() -> node.image()
                .topic(TOPIC)
                .orElseThrow()
                .partitions()
                .getFirst()
                .leader()
                .equals(Optional.of(new BrokerId(3))));
        write("e");
        assertEquals(List.of("a", "b", "c", "d", "e"), values());
    }

    @Test
    void aTopicIsNotCutIfItIsOpenOrWouldLoseOtherRecords() {
        start(archived(new FaultyStore()));
        node.createTopic(TOPIC, 1, Map.of("remote.storage.enable", "true"));
        write("a", "b");
        await(() -> node.image()
                .topic(TOPIC)
                .flatMap(topic -> topic.archiveHead(0))
                .filter(head -> head.end().value() == 2)
                .isPresent());
        assertViolation(problemOf(() -> cut("", 1)), "no mirror has closed");
        close(DEMOTED);
        assertViolation(problemOf(() -> cut(COPY, 1)), "lacks the value");
        assertTrue(problemOf(() -> cut(DEMOTED, -1)).getMessage().contains("0 or more"));
        assertEquals(
                ErrorReason.ERROR_REASON_WOULD_LOSE_RECORDS,
                problemOf(() -> cut(DEMOTED, 1)).getReason());
        assertEquals(List.of("a", "b"), values());

        node.client().admin().deleteTopic(TOPIC);
        node.createTopic(TOPIC, 1, Map.of("cleanup.policy", "compact"));
        close(DEMOTED);
        assertTrue(problemOf(() -> cut(DEMOTED, 0)).getMessage().contains("compaction"));
    }

    private void cut(String ifMirror, long end) {
        node.admin()
                .cutRecords(CutRecordsRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setIfMirror(ifMirror)
                        .addEndOffsets(end)
                        .build());
        cluster.awaitServing();
    }

    private void write(String... values) {
        try (var producer = node.client().producer()) {
            for (var value : values) {
                producer.send(TOPIC, value).join();
            }
        }
    }

    private List<String> values() {
        return node.values(TOPIC, 0);
    }
}
