package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.v1.ErrorReason.ERROR_REASON_LOGIN_REFUSED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.Access;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Passwords that Kafka's tools change, at a node with `auth.mode=on`.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class PasswordChangesTest {
    @AutoClose
    private TestNode node;

    private Access access;

    @AutoClose
    private Admin operator;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.enforcing(folder).start();
        access = node.client().admin().access();
        access.createUser("operator", "secret".toCharArray());
        // The right comes from a role, which the services must see too when the port calls them.
        access.roles().create("operators");
        access.roles().grant("operators", "operator", false);
        access.alterRules(
                List.of(),
                List.of(AccessRule.allowRole(
                        "operators", AccessOperation.ALTER, ResourceType.CLUSTER, AccessRule.CLUSTER)),
                false);
        operator = as("operator", "secret");
    }

    private Admin as(String user, String password) {
        return Admins.of(node, Logged.scram("SCRAM-SHA-256", user, password));
    }

    private static KafkaFuture<Void> set(Admin admin, String user, ScramMechanism mechanism, String password) {
        return admin.alterUserScramCredentials(List.of(
                        new UserScramCredentialUpsertion(user, new ScramCredentialInfo(mechanism, 4096), password)))
                .all();
    }

    /// Weirlog's client tries both mechanisms.
    private boolean logsIn(String user, String password) {
        try (var client = WeirlogClient.builder()
                .bootstrap(node.clientAddress())
                .login(user, password.toCharArray())
                .build()) {
            return client.admin().access().self().whoAmI().user().equals(user);
        } catch (WeirlogException e) {
            assertEquals(ERROR_REASON_LOGIN_REFUSED, e.reason());
            return false;
        }
    }

    private List<String> mechanisms(String user) {
        return access.listUsers().stream()
                .filter(one -> one.name().equals(user))
                .findFirst()
                .orElseThrow()
                .mechanisms();
    }

    @Test
    void theOldPasswordWorksByNoMechanism() throws Exception {
        access.createUser("ann", "leaked".toCharArray());
        set(operator, "ann", ScramMechanism.SCRAM_SHA_512, "new").get();
        assertFalse(logsIn("ann", "leaked"), "the old password");
        assertTrue(logsIn("ann", "new"), "the new password");
        // Kafka's tools set one mechanism after the other.
        set(operator, "ann", ScramMechanism.SCRAM_SHA_256, "new").get();
        assertEquals(List.of("SCRAM-SHA-256", "SCRAM-SHA-512"), mechanisms("ann"));
    }

    @Test
    void aUserWithoutRightsChangesOnlyTheOwnPassword() throws Exception {
        access.createUser("bob", "old".toCharArray());
        try (var bob = as("bob", "old");
                var trail = LogLines.trail()) {
            Admins.refused(
                    ClusterAuthorizationException.class, set(bob, "operator", ScramMechanism.SCRAM_SHA_256, "mine"));
            var deletion = new UserScramCredentialDeletion("bob", ScramMechanism.SCRAM_SHA_512);
            Admins.refused(
                    ClusterAuthorizationException.class,
                    bob.alterUserScramCredentials(List.of(deletion)).all());
            set(bob, "bob", ScramMechanism.SCRAM_SHA_256, "new").get();
            await(() -> !trail.containing("ChangeOwnPassword").isEmpty());
            trail.onlyWithAll("AccessService.ChangeOwnPassword", "\"bob\"", "\"OK\"");
        }
        assertFalse(logsIn("bob", "old"));
        assertTrue(logsIn("bob", "new"));
    }

    @Test
    void aTokenSetsNoPassword() throws Exception {
        // The sample request is about this user.
        access.createUser("somebody", "secret".toCharArray());
        try (var client = Wire.to(node)) {
            Logged.in(
                    client,
                    access.createToken("somebody", Duration.ofHours(1), "").text());
            var api = ApiKeys.ALTER_USER_SCRAM_CREDENTIALS;
            assertEquals(
                    Set.of(Errors.CLUSTER_AUTHORIZATION_FAILED),
                    client.ask(api, 0, Samples.request(api, 0)).errorCounts().keySet());
        }
        assertTrue(logsIn("somebody", "secret"));
    }
}
