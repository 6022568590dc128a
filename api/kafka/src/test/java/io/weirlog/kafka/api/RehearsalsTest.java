package io.weirlog.kafka.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.kafka.KafkaClients;
import io.weirlog.kafka.KafkaSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AlterSiteRequest;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.SiteRole;
import io.weirlog.wire.MirrorMark;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RehearsalsTest {
    private static final String REHEARSING = "weirlog-rehearsal-billing";

    @Test
    void onlyARehearsalServesItsClientsAndItServesNoOther(@TempDir Path folder) throws Exception {
        try (var node = KafkaSetup.in(folder).start()) {
            node.create("orders", 1);
            node.create(MirrorMark.STATE_TOPIC, 1);
            assertRefused(PolicyViolationException.class, node, REHEARSING);

            node.cluster().alterSite(become(node, SiteRole.SITE_ROLE_STANDBY).build());
            node.cluster().alterSite(become(node, SiteRole.SITE_ROLE_REHEARSING).build());
            assertRefused(PolicyViolationException.class, node, REHEARSING);
            var save = become(node, SiteRole.SITE_ROLE_REHEARSING);
            for (var topic : node.admin()
                    .listTopics(ListTopicsRequest.getDefaultInstance())
                    .getTopicsList()) {
                save.addSavepointBuilder().setTopicId(topic.getTopicId()).addEndOffsets(0);
            }
            node.cluster().alterSite(save.build());

            assertRefused(NotLeaderOrFollowerException.class, node, "billing");
            assertEquals(0, send(node, REHEARSING, 10));
        }
    }

    private static AlterSiteRequest.Builder become(TestNode node, SiteRole role) {
        var cluster = node.cluster().describeCluster(DescribeClusterRequest.getDefaultInstance());
        return AlterSiteRequest.newBuilder()
                .setSite(cluster.getSite().toBuilder().setRole(role).setPair("0123456789abcdef"));
    }

    private static void assertRefused(Class<? extends Exception> expected, TestNode node, String clientId) {
        assertInstanceOf(
                expected,
                assertThrows(ExecutionException.class, () -> send(node, clientId, 0))
                        .getCause());
    }

    private static long send(TestNode node, String clientId, int retries) throws Exception {
        var configs = Map.<String, Object>of("client.id", clientId, "enable.idempotence", false, "retries", retries);
        try (var producer = KafkaClients.producer(node, configs)) {
            return producer.send(new ProducerRecord<>("orders", "one")).get().offset();
        }
    }
}
