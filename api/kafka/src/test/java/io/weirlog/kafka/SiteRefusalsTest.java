package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AlterSiteRequest;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.SiteRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the Kafka port refuses in a cluster that is not the primary.
class SiteRefusalsTest {
    private static final String JOBS = "jobs";
    private static final Set<Errors> RETRIED = Set.of(Errors.COORDINATOR_NOT_AVAILABLE);

    @Test
    void onlyAPrimaryHandsOutJobs(@TempDir Path folder) throws Exception {
        try (var node = KafkaSetup.in(folder).start()) {
            node.create(JOBS, 1);
            try (var member = ShareWire.joined(node, JOBS)) {
                node.append(JOBS, 0, "one");
                assertEquals(1, member.take(1).size());

                become(node, SiteRole.SITE_ROLE_DEMOTING);
                var done = ShareWire.batch(0, 0, AcknowledgeType.ACCEPT);
                assertEquals(Errors.NONE, member.acknowledge(done), "a running job still ends");

                assertAll(Stream.of(
                                SiteRole.SITE_ROLE_DEMOTED, SiteRole.SITE_ROLE_STANDBY, SiteRole.SITE_ROLE_PROMOTING)
                        .map(role -> () -> {
                            become(node, role);
                            var join = ShareSamples.join("new", "member", JOBS);
                            var seek = ShareSamples.request(ApiKeys.ALTER_SHARE_GROUP_OFFSETS)
                                    .orElseThrow();
                            assertEquals(
                                    List.of(RETRIED, RETRIED, RETRIED),
                                    List.of(
                                            errors(node, ApiKeys.SHARE_GROUP_HEARTBEAT, 1, join),
                                            Set.of(Errors.forCode(
                                                    member.ask(member.next(0)).errorCode())),
                                            errors(node, ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, seek)),
                                    role::toString);
                        }));
            }
            become(node, SiteRole.SITE_ROLE_UNSPECIFIED);
            ShareWire.joined(node, JOBS).close();
        }
    }

    @Test
    void aDemotedClusterTakesNoTopicAndNoCommit(@TempDir Path folder) throws Exception {
        try (var node = KafkaSetup.in(folder).start()) {
            node.create(JOBS, 1);
            var create = new CreateTopicsRequestData().setTimeoutMs(20_000);
            create.topics()
                    .add(new CreatableTopic()
                            .setName("stray")
                            .setNumPartitions(1)
                            .setReplicationFactor((short) 1));
            var commit = new OffsetCommitRequestData()
                    .setGroupId("readers")
                    .setTopics(List.of(new OffsetCommitRequestTopic()
                            .setName(JOBS)
                            .setPartitions(List.of(new OffsetCommitRequestPartition()))));

            become(node, SiteRole.SITE_ROLE_DEMOTED);

            assertEquals(Set.of(Errors.POLICY_VIOLATION), errors(node, ApiKeys.CREATE_TOPICS, 7, create));
            assertEquals(RETRIED, errors(node, ApiKeys.OFFSET_COMMIT, 8, commit));
        }
    }

    private static Set<Errors> errors(TestNode node, ApiKeys api, int version, ApiMessage request) throws IOException {
        try (var wire = Wire.to(node)) {
            return Set.copyOf(wire.ask(api, version, request).errorCounts().keySet());
        }
    }

    private static void become(TestNode node, SiteRole role) {
        var cluster = node.cluster().describeCluster(DescribeClusterRequest.getDefaultInstance());
        var site = cluster.getSite().toBuilder().setRole(role).setPair(cluster.getClusterIdentity());
        var _ = node.cluster()
                .alterSite(AlterSiteRequest.newBuilder().setSite(site).build());
    }
}
