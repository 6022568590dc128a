package io.weirlog.server.grpc.auth;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.server.security.BrokerAuthenticator.ADMIN;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_ALTER;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_READ;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static io.weirlog.v1.ErrorReason.ERROR_REASON_NOT_ALLOWED;
import static io.weirlog.v1.ErrorReason.ERROR_REASON_WOULD_LOCK_OUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.Identity;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.security.CapturedTrail;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.ExplainAccessRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A user named `admin` was stored before rights were enforced. It shares its name with the admin token.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class StoredAdminTest {
    private static final String PASSWORD = "secret";
    private static final String BASIC = Callers.basic(ADMIN, PASSWORD);

    private TestNode running;

    @AutoClose
    private Callers node;

    private String storedToken;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        try (var open = Callers.setup(folder, "off")
                .with(SecurityKeys.AUTH_SUPER_USERS, ADMIN)
                .start()) {
            var access = open.client().admin().access();
            access.createUser(ADMIN, PASSWORD.toCharArray());
            storedToken = access.createToken(ADMIN, Duration.ofHours(1), "").text();
        }
        running = Callers.setup(folder, "on").start();
        running.create("own", 1);
        running.create("foreign", 1);
        node = new Callers(running);
        node.allow(Callers.rule(ADMIN, ACL_OPERATION_READ, ACL_RESOURCE_TYPE_TOPIC, "own"));
    }

    private WeirlogClient.Builder client() {
        return WeirlogClient.builder().bootstrap(running.clientAddress());
    }

    private static void assertHasOnlyItsRules(WeirlogClient.Builder login) {
        try (var client = login.build()) {
            var admin = client.admin();
            assertEquals(
                    new Identity(ADMIN, List.of(), false), admin.access().self().whoAmI());
            assertEquals("own", admin.describeTopic("own").name());
            var refused = assertThrows(WeirlogException.class, () -> admin.describeTopic("foreign"));
            assertEquals(ERROR_REASON_NOT_ALLOWED, refused.reason());
        }
    }

    @Test
    void itsSessionAndItsTokenHaveOnlyItsRules() {
        assertHasOnlyItsRules(client().login(ADMIN, PASSWORD.toCharArray()));
        assertHasOnlyItsRules(client().token(storedToken));
    }

    @Test
    void aNewTokenInheritsNothingFromItsCreator() {
        assertHasOnlyItsRules(client().token(node.token(ADMIN)));
        try (var client = client().login(ADMIN, PASSWORD.toCharArray()).build()) {
            var own = client.admin().access().self().createToken(Duration.ofHours(1), "");
            assertHasOnlyItsRules(client().token(own.text()));
        }
    }

    @Test
    void theHttpPortTellsTheTwoApart() throws Exception {
        assertEquals(200, node.http("/v1/topics/own", BASIC, "").statusCode());
        for (var path : List.of("/v1/topics/foreign", "/metrics")) {
            assertEquals(403, node.http(path, BASIC, "").statusCode(), path);
            assertEquals(403, node.http(path, "Bearer " + storedToken, "").statusCode(), path);
            assertEquals(
                    200, node.http(path, "Bearer " + NodeSetup.ADMIN_TOKEN, "").statusCode(), path);
        }
    }

    @Test
    void theAdminTokenStaysASuperUser() {
        assertEquals(
                new Identity(ADMIN, List.of(), true),
                running.client().admin().access().self().whoAmI());
    }

    @Test
    void onlyTheStoredUserCanLockItselfOut() {
        var rule = Callers.rule(ADMIN, ACL_OPERATION_ALTER, ACL_RESOURCE_TYPE_CLUSTER, "cluster");
        node.allow(rule);
        var removal = AlterRulesRequest.newBuilder().addRemove(rule).build();
        var reason = refusal(
                () -> AccessServiceGrpc.newBlockingStub(node.showing(BASIC)).alterRules(removal));
        node.withdraw(rule);
        assertEquals(ERROR_REASON_WOULD_LOCK_OUT, reason);
    }

    @Test
    void explanationsAreAboutTheStoredUser() {
        var question = ExplainAccessRequest.newBuilder()
                .setPrincipal(ADMIN)
                .setOperation(ACL_OPERATION_READ)
                .setResourceType(ACL_RESOURCE_TYPE_TOPIC);
        assertFalse(node.access()
                .explainAccess(question.setResource("foreign").build())
                .getAllowed());
        assertTrue(
                node.access().explainAccess(question.setResource("own").build()).hasDecidedBy());
    }

    @Test
    void theTrailMarksTheAdminToken() throws Exception {
        try (var trail = CapturedTrail.open()) {
            running.create("by-token", 1);
            node.http("/v1/topics/by-password", BASIC, "");
            await(() -> !trail.containing("by-token").isEmpty());
            assertTrue(trail.parsed("by-token").getFirst().has("admin_token"));
            await(() -> !trail.containing("by-password").isEmpty());
            assertFalse(trail.parsed("by-password").getFirst().has("admin_token"));
        }
    }
}
