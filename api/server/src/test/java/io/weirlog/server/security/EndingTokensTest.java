package io.weirlog.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.codec.AccessCodec;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AlterSiteRequest;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ClusterSubject;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.ImportAccessRequest;
import io.weirlog.v1.SiteRole;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndingTokensTest {
    private static final String OLD = "wlt_a-token-from-eighty-days-ago";

    @Test
    void healthAndExplanationNameAnOldTokenOnceItIsUsed(@TempDir Path folder) throws Exception {
        try (var node = NodeSetup.secured(folder, "on").start()) {
            var admin = node.client();
            use(
                    node,
                    admin.admin()
                            .access()
                            .createToken("intern", Duration.ofDays(1), "")
                            .text());
            var old = importOldToken(admin);
            assertEquals(List.of(), notices(admin));

            use(node, OLD);
            assertEquals(1, notices(admin).size());
            assertTrue(notices(admin).getFirst().startsWith("The token " + old.id() + " of shop is in use"));
            var request = ExplainRequest.newBuilder().setCluster(ClusterSubject.getDefaultInstance());
            assertTrue(
                    admin
                            .calls()
                            .call(ExplainServiceGrpc.getExplainMethod(), request.build())
                            .getFindingsList()
                            .stream()
                            .anyMatch(finding -> finding.getKind() == FindingKind.FINDING_KIND_TOKEN_ENDS));
        }
    }

    /// Only a standby takes a token that was created in the past.
    private static AccessToken importOldToken(WeirlogClient admin) {
        var calls = admin.calls();
        var cluster =
                calls.call(ClusterServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance());
        var site = cluster.getSite().toBuilder()
                .setRole(SiteRole.SITE_ROLE_STANDBY)
                .setPair(cluster.getClusterIdentity());
        calls.call(
                ClusterServiceGrpc.getAlterSiteMethod(),
                AlterSiteRequest.newBuilder().setSite(site).build());
        var now = Instant.now();
        var token = new AccessToken(
                        "shop", SecretBytes.of(BrokerAuthenticator.hash(OLD)), now.plus(Duration.ofDays(10)), "")
                .createdAt(now.minus(Duration.ofDays(80)));
        var follow = new AccessRequest.Follow(0, List.of(new AccessRequest.CreateToken(token)), List.of(), List.of());
        calls.call(
                AccessServiceGrpc.getImportAccessMethod(),
                ImportAccessRequest.newBuilder()
                        .setChanges(AccessCodec.bytes(follow))
                        .build());
        return token;
    }

    private static void use(TestNode node, String token) {
        try (var client = WeirlogClient.builder()
                .bootstrap(node.clientAddress())
                .token(token)
                .build()) {
            client.admin().listTopics();
        }
    }

    private static List<String> notices(WeirlogClient admin) {
        return admin.admin().health().notices().stream()
                .filter(one -> one.startsWith("The token"))
                .toList();
    }
}
