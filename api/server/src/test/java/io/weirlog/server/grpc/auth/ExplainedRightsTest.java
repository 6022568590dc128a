package io.weirlog.server.grpc.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.ExplainAccessRequest;
import io.weirlog.v1.ExplainAccessResponse;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.UserSubject;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What a broker says that somebody may do is what it lets them do.
@Timeout(60)
class ExplainedRightsTest {
    private static ExplainAccessResponse access(Callers node, String principal, String topic) {
        return node.access()
                .explainAccess(ExplainAccessRequest.newBuilder()
                        .setPrincipal(principal)
                        .setOperation(AclOperation.ACL_OPERATION_READ)
                        .setResourceType(AclResourceType.ACL_RESOURCE_TYPE_TOPIC)
                        .setResource(topic)
                        .build());
    }

    private static String summary(Callers node, String principal, String topic) {
        return ExplainServiceGrpc.newBlockingStub(node.admin())
                .explain(ExplainRequest.newBuilder()
                        .setUser(UserSubject.newBuilder()
                                .setPrincipal(principal)
                                .setOperation(AclOperation.ACL_OPERATION_READ)
                                .setResourceType(AclResourceType.ACL_RESOURCE_TYPE_TOPIC)
                                .setResource(topic))
                        .build())
                .getSummary();
    }

    @Test
    void whatNoRuleDecidesIsExplainedToo(@TempDir Path folder) throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            node.allow(
                    Callers.rule("ann", AclOperation.ACL_OPERATION_READ, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, "*"));
            var byRule = access(node, "ann", "orders");
            assertTrue(byRule.getAllowed() && byRule.hasDecidedBy(), byRule::toString);
            var bySuperUser = access(node, BrokerAuthenticator.ADMIN, "__offsets");
            assertTrue(bySuperUser.getAllowed() && !bySuperUser.hasDecidedBy(), bySuperUser::toString);
            var ofTheCluster = access(node, "ann", "__offsets");
            assertFalse(ofTheCluster.getAllowed() || ofTheCluster.hasMissing(), ofTheCluster::toString);
            assertFalse(access(node, "bob", "orders").getAllowed());

            assertEquals(
                    "Allowed: admin is a super user (auth.super.users).",
                    summary(node, BrokerAuthenticator.ADMIN, "orders"));
            assertTrue(summary(node, "ann", "__offsets").startsWith("Denied: "));
            assertEquals("Denied.", summary(node, "bob", "orders"));
        }
    }

    /// What the author may do does not come from the rules.
    @Test
    void aSuperUserIsNotLockedOut(@TempDir Path folder) throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            var own = Callers.rule(
                    BrokerAuthenticator.ADMIN,
                    AclOperation.ACL_OPERATION_ALTER,
                    AclResourceType.ACL_RESOURCE_TYPE_CLUSTER,
                    "cluster");
            node.allow(own);
            node.withdraw(own);
            node.allow(own);
        }
    }
}
