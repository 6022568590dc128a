package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each change of the metadata waits for a broker that lags, so a request with many rules makes few changes.
class ManyRulesTest {
    private static final int RULES = 40;
    /// The node may propose commands of its own meanwhile.
    private static final int CHANGES_MAX = 5;

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.enforcing(folder).start();
        var access = node.client().admin().access();
        access.createUser("ops", "secret".toCharArray());
        var all = AccessRule.allow(
                "ops", AccessOperation.ALL, io.weirlog.client.ResourceType.CLUSTER, AccessRule.CLUSTER);
        access.alterRules(List.of(), List.of(all), true);
        admin = Admins.of(node, Logged.scram("SCRAM-SHA-256", "ops", "secret"));
    }

    private static AclBinding reads(String user, String topic, String host) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, host, AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static AclBinding ofOps(AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL),
                new AccessControlEntry("User:ops", "*", AclOperation.ALL, permission));
    }

    private static List<AclBinding> many(String user, int count) {
        return new ArrayList<>(IntStream.range(0, count)
                .mapToObj(number -> reads(user, "topic-" + number, "*"))
                .toList());
    }

    private static int count(String user) {
        return node.client().admin().access().listRules(Optional.of(user)).size();
    }

    private static long changes() {
        return KafkaSide.of(node)
                .meters()
                .get("weirlog.metadata.commit")
                .timer()
                .count();
    }

    private static void assertFewChangesSince(long before) {
        var made = changes() - before;
        assertTrue(made <= CHANGES_MAX, made + " changes");
    }

    @Test
    void wrongRulesDoNotSplitTheOthers() throws Exception {
        var rules = many("ann", RULES);
        var wrong = List.of(reads("ann", "orders", "a name"), reads("ann", "t".repeat(30_000), "*"));
        rules.addAll(RULES / 2, wrong);
        var before = changes();
        var results = admin.createAcls(rules).values();
        wrong.forEach(rule -> Admins.refused(InvalidRequestException.class, Admins.known(results.get(rule))));
        assertEquals(RULES, count("ann"));
        assertFewChangesSince(before);
    }

    @Test
    void filtersDeleteTogether() throws Exception {
        var rules = many("bob", RULES);
        admin.createAcls(rules).all().get();
        var before = changes();
        var results = admin.deleteAcls(rules.stream().map(AclBinding::toFilter).toList())
                .values();
        for (var rule : rules) {
            var deleted = Admins.known(results.get(rule.toFilter())).get().values();
            assertEquals(
                    List.of(rule), deleted.stream().map(one -> one.binding()).toList());
        }
        assertEquals(0, count("bob"));
        assertFewChangesSince(before);
    }

    @Test
    void aRuleThatTwoFiltersMatchIsDeletedOnceAlsoIfOneOfThemFails() throws Exception {
        var rules = many("cid", 2);
        admin.createAcls(rules).all().get();
        var first = rules.getFirst().toFilter();
        var both = new AclBindingFilter(ResourcePatternFilter.ANY, first.entryFilter());
        var results =
                admin.deleteAcls(List.of(AclBindingFilter.ANY, first, both)).values();
        var deleted = new ArrayList<AclBinding>();
        for (var filter : List.of(first, both)) {
            Admins.known(results.get(filter)).get().values().forEach(one -> deleted.add(one.binding()));
        }
        assertEquals(rules, deleted);
        assertEquals(0, count("cid"));
        assertEquals(1, count("ops"));
    }

    @Test
    void filtersMayMatchMoreRulesThanOneChangeTakes() throws Exception {
        var rules = many("dan", 1_001);
        admin.createAcls(rules).all().get();
        var filters = rules.stream().map(AclBinding::toFilter).toList();
        assertEquals(rules.size(), admin.deleteAcls(filters).all().get().size());
        assertEquals(0, count("dan"));
    }

    @Test
    void anEntryThatLocksItsAuthorOutFailsAlone() throws Exception {
        var rules = many("eve", RULES);
        var denial = ofOps(AclPermissionType.DENY);
        rules.add(RULES / 2, denial);
        var created = admin.createAcls(rules).values();
        Admins.refused(InvalidRequestException.class, Admins.known(created.get(denial)));
        assertEquals(RULES, count("eve"));

        rules.set(RULES / 2, ofOps(AclPermissionType.ALLOW));
        var filters = rules.stream().map(AclBinding::toFilter).toList();
        Admins.refused(InvalidRequestException.class, admin.deleteAcls(filters).all());
        assertEquals(0, count("eve"));
        assertEquals(1, count("ops"));
    }
}
