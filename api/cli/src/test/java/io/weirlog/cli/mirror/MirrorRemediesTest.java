package io.weirlog.cli.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.client.ProducerRecord;
import io.weirlog.mirror.Mirror;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The options with which an operator lets `demote` and `promote` go on.
@Tag("slow")
class MirrorRemediesTest {
    @TempDir
    Path folder;

    @Test
    void aDemotionGoesOnWithoutTheNamedBroker() {
        try (var cluster = new TestCluster(folder, 2, 1)) {
            cluster.start(1);
            var node = cluster.node(1);
            delay(node, "mail");
            cluster.start(2);
            cluster.awaitServing();
            cluster.stop(2);

            assertFails(node, "demote --without-broker 3", "add `--without-broker 2`");
            mirror(node, "demote --without-broker 3,2").succeeded();
        }
    }

    @Test
    void aPromotionPutsTheNamedJobsAndDropsOnlyTheOthers() throws Exception {
        try (var source = NodeSetup.in(folder.resolve("a")).start();
                var target = NodeSetup.in(folder.resolve("b")).start()) {
            for (var topic : List.of("wanted", "unwanted")) {
                delay(source, topic);
                source.deleteTopic(topic);
            }
            mirror(target, "demote").succeeded();
            var options = MirrorOptions.every(Duration.ofMillis(200));
            try (var mirror = new Mirror(new Site(source.client()), new Site(target.client()), options, _ -> {})) {
                long now = Instant.now().toEpochMilli();
                await(() -> mirror.progress().recoveryMillis().orElse(0) > now);
            }

            assertFails(target, "promote --force", "add `--put-jobs wanted`");
            var both = "promote --put-jobs wanted --accept-loss";
            assertFails(target, both, "`--put-jobs` names no open topic: wanted. No job was dropped");
            target.create("wanted", 1);

            var said = mirror(target, both).succeeded().err();
            assertEquals(
                    1, said.lines().filter(line -> line.contains("dropping")).count(), said);
            assertTrue(said.contains("dropping 1 delayed job of topic 'unwanted'"), said);
        }
    }

    @Test
    void aFailbackNamesWhatItSavesAndHasNothingToDoAgain() throws Exception {
        try (var east = NodeSetup.in(folder.resolve("a")).start();
                var west = NodeSetup.in(folder.resolve("b")).start()) {
            east.create("orders", 1);
            mirror(west, "demote").succeeded();
            var options = MirrorOptions.every(Duration.ofMillis(200));
            try (var mirror = new Mirror(new Site(east.client()), new Site(west.client()), options, _ -> {})) {
                await(() -> mirror.progress().recoveryMillis().isPresent());
            }
            east.append("orders", 0, "lost");
            var promoted = mirror(west, "promote --force").succeeded().err();
            assertTrue(promoted.contains("records from these offsets on: 0:0"), promoted);
            assertFails(west, "failback --from " + east.clientAddress(), "Exchange the two");

            var failback = "failback --from " + west.clientAddress();
            var said = mirror(east, failback).succeeded().err();

            assertTrue(
                    said.contains("saved the offsets 0 to 0 of partition 0 of topic 'orders' in topic 'tail-1.orders'"),
                    said);
            assertEquals(List.of("lost"), west.values("tail-1.orders", 0));
            assertTrue(mirror(east, failback).succeeded().out().contains("nothing to do"));
        }
    }

    private static void delay(TestNode node, String topic) {
        node.create(topic, 1);
        node.client().queues().put(List.of(ProducerRecord.of(topic, "job")), Duration.ofHours(1));
    }

    private static Console mirror(TestNode node, String line) {
        return Console.run(("mirror " + line + " --yes -b " + node.clientAddress()).split(" ", -1));
    }

    private static void assertFails(TestNode node, String line, String expected) {
        var done = mirror(node, line);
        assertEquals(1, done.code(), done::toString);
        assertTrue(done.err().contains(expected), done::toString);
    }
}
