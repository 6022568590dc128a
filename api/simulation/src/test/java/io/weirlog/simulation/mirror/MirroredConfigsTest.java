package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.metadata.core.EffectiveConfigs;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.role.MirrorStatus;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.Record;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Which configs reach the standby, and which options stay in their site.
@Tag("slow")
@VirtualTime
class MirroredConfigsTest {
    private static final String ARCHIVED = TopicConfigs.REMOTE_STORAGE_ENABLE;

    @Test
    void aTopicThatDeclinesTheArchiveIsNotArchivedInTheStandby() throws Exception {
        try (var sites = new TwoSites(withArchive(), withArchive())) {
            var a = sites.a.node(1);
            var b = sites.b.node(1);
            await(() -> a.image().archivePrefix().isPresent()
                    && b.image().archivePrefix().isPresent());
            a.create("private", 1, Map.of(ARCHIVED, "false"));
            var mirror = sites.follow();
            sites.awaitCheckpoint(mirror);
            assertFalse(configs(b, "private").isArchived());

            a.create("orders", 1, Map.of("local.retention.bytes", "1", "segment.ms", "1000"));
            for (var value : List.of("one", "two", "three")) {
                a.append("orders", 0, value);
                sites.a.runFor(Duration.ofSeconds(3));
            }
            await(() -> !topic(b, "orders").archive().heads().isEmpty());
            var off = Map.of(ARCHIVED, "false", "remote.log.delete.on.disable", "true", "local.retention.bytes", "-2");
            a.client().admin().alterTopic("orders", off, Set.of());
            sites.awaitCheckpoint(mirror);

            await(() -> !configs(b, "orders").isArchived());
            assertEquals(List.of("one", "two", "three"), b.values("orders", 0));
        }
    }

    private static VirtualCluster withArchive() {
        return new VirtualCluster(1, 1).withArchive(new FaultyStore()).with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "1000");
    }

    @Test
    void aNewCopyWaitsForItsFirstCompactionAsItsSourceDoes() throws Exception {
        try (var sites = new TwoSites()) {
            var a = sites.a.node(1);
            var b = sites.b.node(1);
            a.create("orders", 1, Map.of("segment.ms", "1000", "min.cleanable.dirty.ratio", "0"));
            a.admin().alterTopic(SomeRequests.configRequest("orders", "cleanup.policy", "compact"));
            var mirror = sites.follow();
            for (var value : List.of("one", "two", "three", "four")) {
                var record = Record.newBuilder()
                        .setKey(ByteString.copyFromUtf8("customer"))
                        .setValue(ByteString.copyFromUtf8(value));
                a.producer().append(SomeRequests.appendRequest("orders", 0, SomeRequests.listOf(record)));
                sites.a.runFor(Duration.ofSeconds(10));
            }
            assertTrue(configs(b, "orders").isCompacted());

            a.admin().alterTopic(SomeRequests.configRequest("orders", "cleanup.policy", "delete"));
            sites.awaitCheckpoint(mirror);

            assertEquals("one", b.values("orders", 0).getFirst());
        }
    }

    @Test
    void theOptionsOfAMirrorStayInItsSite() throws Exception {
        try (var sites = new TwoSites()) {
            var a = sites.a.node(1);
            var b = sites.b.node(1);
            a.create("orders", 1, Map.of("retention.ms", "5000000"));
            a.create("scratch", 1);
            sites.demote(sites.b);
            var given = Map.of("durability", "page-cache", "retention.ms", "1h", "segment.ms", "1h");
            var options = new MirrorOptions("scratch"::equals, OptionalInt.empty(), given, TwoSites.INTERVAL);
            sites.awaitCheckpoint(sites.run(sites.a, sites.b, options));
            var back = sites.run(sites.b, sites.a);

            sites.demote(sites.a);
            sites.promote(sites.b, false);
            b.admin().alterTopic(SomeRequests.configRequest("orders", "segment.ms", "7000000"));
            b.create("scratch", 1);
            b.append("orders", 0, "one");
            sites.a.runFor(TwoSites.INTERVAL.multipliedBy(10));

            assertEquals(
                    List.of(new MirrorStatus.Topic("orders", "following", "", 0)),
                    sites.status(sites.a).topics());
            assertEquals("5000000", configs(a, "orders").text("retention.ms"));
            assertEquals("7000000", configs(a, "orders").text("segment.ms"));
            assertTrue(a.append("scratch", 0, "own").getFirst().hasAppended());

            a.deleteTopic("orders");
            sites.awaitCheckpoint(back);
            await(() -> a.image().topic("orders").isPresent());
            assertEquals("fsync", configs(a, "orders").text("durability"));
            sites.demote(sites.b);
            sites.promote(sites.a, false);
            assertEquals("5000000", configs(a, "orders").text("retention.ms"));
            assertEquals(List.of("one"), a.values("orders", 0));
            assertEquals(List.of("own"), a.values("scratch", 0));
            assertTrue(a.append("scratch", 0, "more").getFirst().hasAppended());
        }
    }

    private static TopicImage topic(VirtualNode node, String name) {
        return node.image().topic(name).orElseThrow();
    }

    private static EffectiveConfigs configs(VirtualNode node, String name) {
        return TopicConfigs.effective(topic(node, name).configs());
    }
}
