package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.QuotaKey;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rules, quotas and passwords, as Kafka's tools show and change them.
class AccessAdministrationTest {
    @AutoClose
    private static TestNode node;

    @AutoClose
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException {
        node = KafkaSetup.in(folder).start();
        admin = Admins.of(node);
    }

    private static AclBinding rule(ResourceType type, String name, PatternType pattern, String principal) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry(principal, "10.0.0.0/8", AclOperation.ALTER, AclPermissionType.DENY));
    }

    private static AclBindingFilter of(String principal) {
        return new AclBindingFilter(
                ResourcePatternFilter.ANY,
                new AccessControlEntryFilter(principal, null, AclOperation.ANY, AclPermissionType.ANY));
    }

    @Test
    void rulesAreTheSameForBothKindsOfClients() throws Exception {
        var rules = List.of(
                rule(ResourceType.TOPIC, "orders-", PatternType.PREFIXED, "User:CN=ann,O=Example"),
                rule(ResourceType.TOPIC, "*", PatternType.LITERAL, "User:CN=ann,O=Example"),
                rule(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL, "User:CN=ann,O=Example"));
        admin.createAcls(rules).all().get();
        var own = node.client().admin().access().listRules(Optional.of("CN=ann,O=Example"));
        assertEquals(3, own.size());
        own.forEach(rule -> assertEquals(AccessOperation.ALTER, rule.operation()));
        assertEquals(
                Set.copyOf(rules),
                Set.copyOf(
                        admin.describeAcls(of("User:CN=ann,O=Example")).values().get()));

        var matching = new AclBindingFilter(
                new ResourcePatternFilter(ResourceType.TOPIC, "orders-2026", PatternType.MATCH),
                AccessControlEntryFilter.ANY);
        assertEquals(
                Set.copyOf(rules.subList(0, 2)),
                Set.copyOf(admin.deleteAcls(List.of(matching)).all().get()));
        assertEquals(
                List.of(rules.getLast()),
                List.copyOf(
                        admin.describeAcls(of("User:CN=ann,O=Example")).values().get()));
    }

    @Test
    void aWrongRuleDoesNotKeepOthersOut() throws Exception {
        var good = rule(ResourceType.TOPIC, "good", PatternType.LITERAL, "User:bob");
        var wrong = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "good", PatternType.LITERAL),
                new AccessControlEntry("User:bob", "a name", AclOperation.READ, AclPermissionType.ALLOW));
        var group = rule(ResourceType.TOPIC, "good", PatternType.LITERAL, "Group:bobs");
        var results = admin.createAcls(List.of(good, wrong, group)).values();
        Admins.known(results.get(good)).get();
        Admins.refused(InvalidRequestException.class, Admins.known(results.get(wrong)));
        Admins.refused(InvalidRequestException.class, Admins.known(results.get(group)));
        assertEquals(
                List.of(good),
                List.copyOf(admin.describeAcls(of("User:bob")).values().get()));
    }

    /// Tools grant each of several operations on each of several resources.
    @Test
    void aGrantThatCannotMatchIsStoredButSuchADenialIsRefused() throws Exception {
        var resources = List.of(
                new ResourcePattern(ResourceType.GROUP, "billing", PatternType.LITERAL),
                new ResourcePattern(ResourceType.TOPIC, "*", PatternType.PREFIXED),
                new ResourcePattern(ResourceType.TOPIC, "orders*", PatternType.LITERAL));
        for (var resource : resources) {
            var grant = new AclBinding(
                    resource, new AccessControlEntry("User:cy", "*", AclOperation.WRITE, AclPermissionType.ALLOW));
            var denial = new AclBinding(
                    resource, new AccessControlEntry("User:cy", "*", AclOperation.WRITE, AclPermissionType.DENY));
            admin.createAcls(List.of(grant)).all().get();
            Admins.refused(
                    InvalidRequestException.class,
                    admin.createAcls(List.of(denial)).all());
            assertEquals(
                    1,
                    node.client().admin().access().listRules(Optional.of("cy")).size());
            assertEquals(
                    List.of(grant),
                    List.copyOf(admin.deleteAcls(List.of(of("User:cy"))).all().get()));
        }
    }

    @Test
    void aRoleIsAPrincipalOfItsOwnType() throws Exception {
        var access = node.client().admin().access();
        access.roles().create("shop");
        var ofRole = rule(ResourceType.TOPIC, "sales", PatternType.LITERAL, "Role:shop");
        var ofUser = rule(ResourceType.TOPIC, "sales", PatternType.LITERAL, "User:Role:shop");
        var ofNone = rule(ResourceType.TOPIC, "sales", PatternType.LITERAL, "Role:none");
        var results = admin.createAcls(List.of(ofRole, ofUser, ofNone)).values();
        var refusal = Admins.refused(InvalidRequestException.class, results.get(ofNone));
        assertEquals("there is no role none: see 'weirlog role list'", refusal);
        assertEquals(1, access.listRoleRules("shop").size());
        assertEquals(
                List.of(ofRole),
                List.copyOf(admin.describeAcls(of("Role:shop")).values().get()));
        assertEquals(
                List.of(ofRole),
                List.copyOf(admin.deleteAcls(List.of(of("Role:shop"))).all().get()));
        assertEquals(List.of(), access.listRoleRules("shop"));
        assertEquals(
                List.of(ofUser),
                List.copyOf(
                        admin.deleteAcls(List.of(of("User:Role:shop"))).all().get()));
    }

    @Test
    void quotasHaveKafkasWords() throws Exception {
        var user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ann"));
        var both = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ann", ClientQuotaEntity.CLIENT_ID, "app"));
        var limits = Map.of("producer_byte_rate", 1000.0, "controller_mutation_rate", 2.0);
        alter(user, limits);
        alter(both, Map.of("consumer_byte_rate", 5.0));
        var ofAnn = ClientQuotaFilterComponent.ofEntity(ClientQuotaEntity.USER, "ann");
        assertEquals(Map.of(user, limits), find(ClientQuotaFilter.containsOnly(List.of(ofAnn))));
        assertEquals(
                Set.of(user, both),
                find(ClientQuotaFilter.contains(List.of(ofAnn))).keySet());
        assertEquals(
                Map.of(QuotaKey.BYTES_WRITTEN_PER_SECOND, 1000.0, QuotaKey.PARTITIONS_CREATED_PER_MINUTE, 120.0),
                node.client().admin().access().listQuotas().getFirst().limits());

        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        both, List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", null)))))
                .all()
                .get();
        assertEquals(Set.of(user), find(ClientQuotaFilter.all()).keySet());
        alter(user, Map.of("request_percentage", 50.0));
        assertEquals(
                Map.of(
                        user,
                        Map.of(
                                "producer_byte_rate",
                                1000.0,
                                "controller_mutation_rate",
                                2.0,
                                "request_percentage",
                                50.0)),
                find(ClientQuotaFilter.all()));
        Admins.refused(
                InvalidRequestException.class,
                admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                                user, List.of(new ClientQuotaAlteration.Op("connection_creation_rate", 50.0)))))
                        .all());
    }

    private static void alter(ClientQuotaEntity entity, Map<String, Double> limits) throws Exception {
        var operations = limits.entrySet().stream()
                .map(limit -> new ClientQuotaAlteration.Op(limit.getKey(), limit.getValue()))
                .toList();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, operations)))
                .all()
                .get();
    }

    private static Map<ClientQuotaEntity, Map<String, Double>> find(ClientQuotaFilter filter) throws Exception {
        return admin.describeClientQuotas(filter).entities().get();
    }

    @Test
    void eachMechanismHasAPasswordOfItsOwn() throws Exception {
        alter(
                new UserScramCredentialUpsertion("eve", info(ScramMechanism.SCRAM_SHA_256), "one"),
                new UserScramCredentialUpsertion("eve", info(ScramMechanism.SCRAM_SHA_512), "two"));
        assertLogsIn("SCRAM-SHA-256", "one");
        assertLogsIn("SCRAM-SHA-512", "two");
        alter(new UserScramCredentialDeletion("eve", ScramMechanism.SCRAM_SHA_256));
        assertLogsIn("SCRAM-SHA-512", "two");
        assertEquals(
                List.of(info(ScramMechanism.SCRAM_SHA_512)),
                admin.describeUserScramCredentials(List.of("eve"))
                        .description("eve")
                        .get()
                        .credentialInfos());
        alter(new UserScramCredentialDeletion("eve", ScramMechanism.SCRAM_SHA_512));
        Admins.refused(
                ResourceNotFoundException.class,
                admin.describeUserScramCredentials(List.of("eve")).description("eve"));
    }

    private static ScramCredentialInfo info(ScramMechanism mechanism) {
        return new ScramCredentialInfo(mechanism, 4096);
    }

    private static void alter(UserScramCredentialAlteration... changes) throws Exception {
        admin.alterUserScramCredentials(new ArrayList<>(List.of(changes))).all().get();
    }

    private static void assertLogsIn(String mechanism, String password) throws Exception {
        try (var client = Admins.of(node, Logged.scram(mechanism, "eve", password))) {
            assertEquals(1, client.describeCluster().nodes().get().size());
        }
    }
}
