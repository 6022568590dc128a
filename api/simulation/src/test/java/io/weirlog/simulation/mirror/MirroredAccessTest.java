package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.Access;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.client.ResourceType;
import io.weirlog.client.TokenListing;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.mirror.role.Promotion;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AlterCapacityQuotaRequest;
import io.weirlog.v1.CheckHealthRequest;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.UpgradeClusterRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which logins, roles, rules and quotas a standby takes from its primary, and which it keeps.
@VirtualTime
@SuppressWarnings("NullAway.Init") // The clusters exist only in virtual time.
class MirroredAccessTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final AccessRule READS = AccessRule.allow("ann", AccessOperation.READ, ResourceType.TOPIC, "*");
    private static final AccessRule NO_SALARIES = AccessRule.allow(
                    "ann", AccessOperation.READ, ResourceType.TOPIC, "salaries")
            .denied();

    private TwoSites sites;
    private Access east;
    private Access west;

    @BeforeEach
    void start() {
        start(new TwoSites());
    }

    private void start(TwoSites started) {
        sites = started;
        east = sites.site(sites.a).client().admin().access();
        west = sites.site(sites.b).client().admin().access();
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void rulesRolesAndQuotasFollow() throws Exception {
        List.of(east, west).forEach(site -> add(site, READS));
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);

        add(east, NO_SALARIES);
        east.roles().create("team");
        east.roles().grant("team", "bob", false);
        add(east, AccessRule.allowRole("team", AccessOperation.WRITE, ResourceType.TOPIC, "shop-*"));
        var bob = new QuotaSubject(Optional.of(QuotaSubject.Part.named("bob")), Optional.empty());
        east.alterQuota(bob, Map.of(QuotaKey.REQUESTS_PER_SECOND, 10.0), Set.of());
        sites.awaitCheckpoint(mirror);
        assertEquals(east.listRules(Optional.empty()), west.listRules(Optional.empty()));
        assertEquals(east.roles().list(), west.roles().list());
        assertEquals(east.listQuotas(), west.listQuotas());

        east.alterRules(List.of(READS), List.of(), false);
        east.roles().delete("team", false);
        east.alterQuota(bob, Map.of(), Set.of(QuotaKey.REQUESTS_PER_SECOND));
        sites.awaitCheckpoint(mirror);
        assertEquals(List.of(NO_SALARIES), west.listRules(Optional.empty()));
        assertEquals(List.of(), west.roles().list());
        assertEquals(List.of(), west.listQuotas());
        assertEquals(List.of(), sites.status(sites.b).problems());
    }

    @Test
    void aProgramWhoseTokenInTheStandbyHasExpiredGetsThatOfThePrimary() throws Exception {
        var valid = east.createToken("shop", DAY, "orders").listing();
        var expired = west.createToken("shop", Duration.ofSeconds(1), "").listing();
        sites.b.runFor(Duration.ofSeconds(2));

        sites.awaitCheckpoint(sites.follow());

        assertEquals(Set.of(valid, expired), Set.copyOf(west.listTokens()));
        var status = sites.status(sites.b);
        assertEquals(List.of(), status.problems());
        assertTrue(status.notes().toString().contains("the source cannot change or revoke: shop"), status::toString);
    }

    @Test
    void eachSiteKeepsItsOwnLoginsThroughASwitchAndBack() throws Exception {
        east.createUser("ops", "the password in east".toCharArray());
        west.createUser("ops", "the password in west".toCharArray());
        east.createUser("ann", "the first password".toCharArray());
        var ofEast = east.createToken("ops", DAY, "").listing().id();
        var ofWest = west.createToken("ops", DAY, "").listing().id();
        var leaked = east.createToken("ann", DAY, "").listing().id();
        var passwords = List.of(image(sites.a).user("ops"), image(sites.b).user("ops"));
        var toWest = sites.follow();
        var toEast = sites.run(sites.b, sites.a);
        sites.awaitCheckpoint(toWest);
        var first = image(sites.a).user("ann");
        assertEquals(first, image(sites.b).user("ann"));

        // The former primary has made these logins, and must still follow what the new one does to them.
        toEast.close();
        sites.demote(sites.a);
        sites.promote(sites.b, false);
        west.revokeToken(leaked);
        west.changePassword("ann", "the second password".toCharArray());
        sites.awaitCheckpoint(sites.run(sites.b, sites.a));
        assertNotEquals(first, image(sites.a).user("ann"));
        assertEquals(image(sites.b).user("ann"), image(sites.a).user("ann"));

        sites.demote(sites.b);
        sites.promote(sites.a, false);
        east.deleteUser("ann");
        sites.awaitCheckpoint(toWest);
        assertEquals(Optional.empty(), image(sites.b).user("ann"));
        assertEquals(
                passwords, List.of(image(sites.a).user("ops"), image(sites.b).user("ops")));
        assertEquals(List.of(Set.of(ofEast, ofWest), Set.of(ofEast, ofWest)), List.of(tokens(east), tokens(west)));
    }

    @Test
    void theChecklistAndThePlanOfAPromotionSayThatRightsDiffer() throws Exception {
        add(west, READS);
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);

        var plan = new Promotion(sites.site(sites.b), false, DAY).plan().toString();
        var health = health();
        assertAll(
                () -> assertTrue(plan.contains("only the standby has the rule that allows the user 'ann'"), plan),
                () -> assertTrue(health.contains("rights differ"), health));

        west.alterRules(List.of(READS), List.of(), false);
        await(this::health, () -> !health().contains("rights differ"));
    }

    private String health() {
        return sites.b
                .node(1)
                .cluster()
                .checkHealth(CheckHealthRequest.getDefaultInstance())
                .toString();
    }

    @Test
    void aStandbyOfAnOlderLevelReportsTheDifferencesUntilItIsRaised() throws Exception {
        sites.close();
        start(new TwoSites(new VirtualCluster(1, 1), new VirtualCluster(1, 1).withFeatureLevel(FeatureRange.FLOOR)));
        add(east, NO_SALARIES);
        east.createToken("ann", DAY, "");
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        assertEquals(
                List.of("the rights differ: only the source has the rule that denies the user 'ann' READ on topic"
                        + " 'salaries'. It follows after weirlog cluster upgrade"),
                sites.status(sites.b).problems());

        var _ = sites.site(sites.b)
                .call(ClusterServiceGrpc.getUpgradeClusterMethod(), UpgradeClusterRequest.getDefaultInstance());

        await(
                () -> sites.status(sites.b).toString(),
                () -> sites.status(sites.b).problems().isEmpty());
        assertEquals(tokens(east), tokens(west));
    }

    @Test
    void aCopiedQuotaThatThePrimaryHasOutgrownStopsNoCopy() throws Exception {
        var a = sites.a.node(1);
        a.create("mail", 2);
        a.append("mail", 0, "x".repeat(1_000));
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);
        mirror.close();
        a.append("mail", 0, "second");
        a.create("mail-late", 2);
        var quota = AlterCapacityQuotaRequest.newBuilder()
                .putSetLimits("partitions", 1)
                .putSetLimits("stored_bytes", 1);
        quota.getSubjectBuilder().setTopicPrefix("mail");
        for (var site : List.of(sites.a, sites.b)) {
            var _ = sites.site(site).call(AccessServiceGrpc.getAlterCapacityQuotaMethod(), quota.build());
        }
        sites.b.runFor(Duration.ofSeconds(10));

        sites.awaitCheckpoint(sites.run(sites.a, sites.b));

        assertEquals(a.values("mail", 0), sites.b.node(1).values("mail", 0));
        assertTrue(sites.b.node(1).image().topic("mail-late").isPresent());
    }

    @Test
    void aFullQuotaOnAllTopicsStopsNoCheckpointAndNoSwitch() throws Exception {
        var a = sites.a.node(1);
        a.create("mail", 1);
        a.append("mail", 0, "x".repeat(1_000));
        var mirror = sites.follow();
        sites.awaitCheckpoint(mirror);

        a.limitStoredBytes("", 1);
        sites.b.runFor(Duration.ofSeconds(20));

        sites.awaitCheckpoint(mirror);
        sites.demote(sites.a);
        sites.promote(sites.b, false);
    }

    private static void add(Access site, AccessRule rule) {
        site.alterRules(List.of(), List.of(rule), false);
    }

    private static AccessImage image(VirtualCluster cluster) {
        return cluster.node(1).image().access();
    }

    private static Set<String> tokens(Access site) {
        return site.listTokens().stream().map(TokenListing::id).collect(Collectors.toSet());
    }
}
