package io.weirlog.kafka;

import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.HttpCalls;
import io.weirlog.server.fixture.MockProvider;
import io.weirlog.server.fixture.SigningKey;
import io.weirlog.server.fixture.TestNode;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The roles in a provider's token decide at each port. The node discovers the provider's keys.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class ClaimedRolesTest {
    private static final SigningKey KEY = SigningKey.named("first");
    private static final List<String> ALLOWED = List.of("unknown", "shop");
    private static final List<String> DENIED = List.of("shop", "interns");

    @TempDir
    private static Path folder;

    @AutoClose
    private MockProvider provider;

    @AutoClose
    private TestNode node;

    @BeforeAll
    void start() throws Exception {
        var authority = folder.resolve("provider.crt");
        provider = new MockProvider(authority, KEY);
        node = KafkaSetup.enforcing(folder)
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.HTTP_RECORDS_ENABLE, "true")
                .withVariable("WEIRLOG_AUTH_OIDC_PROVIDERS_SSO_ISSUER", provider.issuer())
                .withVariable("WEIRLOG_AUTH_OIDC_PROVIDERS_SSO_AUDIENCE", "weirlog")
                .withVariable("WEIRLOG_AUTH_OIDC_PROVIDERS_SSO_CA", authority.toString())
                .start();
        assertEquals(List.of(), provider.requests, "a start does not depend on the provider");
        node.create("orders", 1);
        var access = node.client().admin().access();
        access.roles().create("sso:shop");
        access.roles().create("sso:interns");
        var rules = List.of(
                AccessRule.allowRole("sso:shop", AccessOperation.ALL, ResourceType.TOPIC, "orders*"),
                AccessRule.allowRole("sso:interns", AccessOperation.ALL, ResourceType.TOPIC, "*")
                        .denied());
        access.alterRules(List.of(), rules, true);
    }

    private String token(Object groups) {
        return KEY.sign(provider.issuer(), Instant.now().plusSeconds(600), claims -> claims.setClaim("groups", groups));
    }

    private String describeOverGrpc(Object groups) {
        try (var client = WeirlogClient.builder()
                .bootstrap(node.clientAddress())
                .token(token(groups))
                .build()) {
            return client.admin().describeTopic("orders").name();
        } catch (WeirlogException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void overGrpc() {
        assertEquals("orders", describeOverGrpc(ALLOWED));
        assertTrue(describeOverGrpc(DENIED).contains("'sso:ann' has no right"));
        assertEquals("orders", describeOverGrpc("shop"));
        assertTrue(describeOverGrpc(7).contains("is not a list"));
    }

    private HttpResponse<String> describeOverHttp(Object groups) throws Exception {
        var request = HttpCalls.request(node.node, "/v1/topics/orders");
        return HttpCalls.send(request.header("Authorization", "Bearer " + token(groups)), "");
    }

    @Test
    void overHttp() throws Exception {
        assertEquals(200, describeOverHttp(ALLOWED).statusCode());
        assertEquals(403, describeOverHttp(DENIED).statusCode());
        var thousands = describeOverHttp(
                IntStream.range(0, 3_000).mapToObj(number -> "g" + number).toList());
        assertEquals(401, thousands.statusCode());
        assertTrue(thousands.body().contains("fewer groups"), thousands.body());
    }

    /// The port passes this request to a gRPC service, which checks the right again.
    private void createAtKafkaPort(Object groups) throws Exception {
        try (var admin = admin(groups)) {
            Admins.create(admin, new NewTopic("orders-eu", Optional.of(1), Optional.empty()));
        }
    }

    @Test
    void atTheKafkaPort() throws Exception {
        var denied = assertThrows(ExecutionException.class, () -> createAtKafkaPort(DENIED));
        assertInstanceOf(TopicAuthorizationException.class, denied.getCause());
        var refused = assertThrows(ExecutionException.class, () -> createAtKafkaPort("shop,interns"));
        assertInstanceOf(SaslAuthenticationException.class, refused.getCause());
        createAtKafkaPort(ALLOWED);
        assertEquals(0, OpenIdLoginTest.send(node, token(ALLOWED)));
    }

    private Admin admin(Object groups) {
        var properties = new HashMap<>(OpenIdLoginTest.login(token(groups)));
        properties.put("bootstrap.servers", KafkaSide.of(node).address());
        return Admin.create(properties);
    }

    @Test
    void authorizedOperationsIncludeThoseOfRoles() throws Exception {
        var access = node.client().admin().access();
        access.roles().create("sso:readers");
        access.roles().create("granted");
        access.roles().grant("granted", "sso:ann", false);
        var rules = List.of(
                AccessRule.allowRole("sso:readers", AccessOperation.READ, ResourceType.TOPIC, "orders"),
                AccessRule.allowRole("sso:readers", AccessOperation.ALL, ResourceType.GROUP, "audit"),
                AccessRule.allowRole("granted", AccessOperation.ALTER_CONFIGS, ResourceType.GROUP, "audit")
                        .denied(),
                AccessRule.allowRole("granted", AccessOperation.DESCRIBE, ResourceType.CLUSTER, AccessRule.CLUSTER));
        access.alterRules(List.of(), rules, true);
        try (var admin = admin(List.of("readers"))) {
            var topics = admin.describeTopics(
                    List.of("orders"), new DescribeTopicsOptions().includeAuthorizedOperations(true));
            assertEquals(
                    Set.of(READ, DESCRIBE),
                    topics.allTopicNames().get().values().iterator().next().authorizedOperations());
            var cluster = admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
            assertEquals(Set.of(DESCRIBE), cluster.authorizedOperations().get());
            admin.alterConsumerGroupOffsets("audit", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            var groups = admin.describeConsumerGroups(
                    List.of("audit"), new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true));
            assertEquals(
                    Set.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS),
                    groups.all().get().values().iterator().next().authorizedOperations());
        } finally {
            access.roles().delete("granted", true);
        }
    }
}
