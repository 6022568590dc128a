package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.access.AccessDecision;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.access.RoleGrant;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.RejectReason;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RoleChangesTest {
    private static final AccessRule READ = new AccessRule(
                    ResourcePattern.literal(ResourceType.TOPIC, "orders"), "", HostPattern.ANY, Operation.READ, true)
            .forRole("shop");

    private final Cluster cluster = new Cluster();

    private AccessImage access() {
        return cluster.state().access();
    }

    private static AccessRequest add(AccessRule rule) {
        return new AccessRequest.AlterRules(List.of(), List.of(rule));
    }

    private static AccessRequest grant(String role, String user) {
        return new AccessRequest.GrantRole(new RoleGrant(role, user));
    }

    private void annReadsThroughARole() {
        cluster.raiseLevel(3);
        cluster.acceptAccess(new AccessRequest.CreateRole("shop"), add(READ), grant("shop", "ann"));
        assertTrue(reads("ann"));
    }

    private boolean reads(String user, String... claimed) {
        return access().decisions()
                        .check(
                                user,
                                Set.of(claimed),
                                InetAddress.getLoopbackAddress(),
                                Operation.READ,
                                ResourceType.TOPIC,
                                "orders")
                instanceof AccessDecision.Allowed;
    }

    @Test
    void olderVotersNeverSeeARole() {
        cluster.raiseLevel(2);
        for (var request : List.of(
                new AccessRequest.CreateRole("shop"),
                new AccessRequest.DeleteRole("shop"),
                grant("shop", "ann"),
                new AccessRequest.RevokeRole(new RoleGrant("shop", "ann")),
                add(READ),
                new AccessRequest.AlterRules(List.of(READ), List.of()))) {
            cluster.refuseAccess(RejectReason.UNSUPPORTED_FEATURE_LEVEL, request);
        }
    }

    @Test
    void aRoleMustExistAndHaveALegalName() {
        cluster.raiseLevel(3);
        cluster.refuseAccess(RejectReason.ROLE_NOT_FOUND, add(READ));
        cluster.refuseAccess(RejectReason.ROLE_NOT_FOUND, grant("shop", "ann"));
        cluster.refuseAccess(RejectReason.ROLE_NOT_FOUND, new AccessRequest.RevokeRole(new RoleGrant("shop", "ann")));
        cluster.refuseAccess(RejectReason.ROLE_NOT_FOUND, new AccessRequest.DeleteRole("shop"));
        for (var name : List.of("", "*", "a\nb", "x".repeat(MetadataLimits.ROLE_CHARS_MAX + 1))) {
            cluster.refuseAccess(RejectReason.INVALID_ROLE, new AccessRequest.CreateRole(name));
        }
        cluster.acceptAccess(new AccessRequest.CreateRole("shop"));
        cluster.refuseAccess(RejectReason.ROLE_ALREADY_EXISTS, new AccessRequest.CreateRole("shop"));
        cluster.refuseAccess(RejectReason.INVALID_PRINCIPAL, grant("shop", "*"));
    }

    @Test
    void noUserNameGivesTheRightsOfARole() {
        annReadsThroughARole();
        for (var user : List.of("shop", "Role:shop", "role shop", "")) {
            assertFalse(reads(user), user);
        }
        cluster.acceptAccess(add(new AccessRule(READ.resource(), "bob", HostPattern.ANY, Operation.READ, true)));
        assertFalse(reads("eve", "bob", "*"), "a claim names no user");
        assertTrue(reads("eve", "unknown", "shop"));
    }

    @Test
    void aDenialThroughARoleWins() {
        annReadsThroughARole();
        var denial = new AccessRule(READ.resource(), "", HostPattern.ANY, Operation.ALL, false).forRole("barred");
        cluster.acceptAccess(new AccessRequest.CreateRole("barred"), add(denial));
        assertFalse(reads("ann", "barred"));
        cluster.acceptAccess(grant("barred", "ann"));
        assertFalse(reads("ann", "shop"));
    }

    /// Open streams keep a decision for as long as the object is the same.
    @Test
    void aRevocationMakesNewDecisions() {
        annReadsThroughARole();
        var before = access().decisions();
        cluster.acceptAccess(new AccessRequest.RevokeRole(new RoleGrant("shop", "ann")));
        assertNotSame(before, access().decisions());
        assertFalse(reads("ann"));
    }

    @Test
    void aNameThatIsUsedAgainGetsNothingBack() {
        annReadsThroughARole();
        cluster.acceptAccess(new AccessRequest.DeleteUser("ann"));
        assertFalse(reads("ann"));
        cluster.acceptAccess(
                grant("shop", "ann"), new AccessRequest.DeleteRole("shop"), new AccessRequest.CreateRole("shop"));
        assertEquals(0, access().ruleCount());
        assertFalse(reads("bob", "shop"));
        cluster.acceptAccess(add(READ));
        assertFalse(reads("ann"));
    }

    @Test
    void rolesAndGrantsAreBounded() {
        cluster.raiseLevel(3);
        for (int i = 0; i < MetadataLimits.ROLES_MAX; i++) {
            cluster.acceptAccess(new AccessRequest.CreateRole("r" + i));
        }
        cluster.refuseAccess(RejectReason.ACCESS_LIMIT_REACHED, new AccessRequest.CreateRole("more"));
        for (int i = 0; i < MetadataLimits.ROLES_PER_USER_MAX; i++) {
            cluster.acceptAccess(grant("r" + i, "ann"));
        }
        cluster.refuseAccess(RejectReason.ACCESS_LIMIT_REACHED, grant("r999", "ann"));
        cluster.acceptAccess(grant("r0", "ann"), grant("r999", "bob"));
    }

    @Test
    void aSnapshotKeepsRolesWithTheirRulesAndGrants() throws Exception {
        annReadsThroughARole();
        cluster.acceptAccess(new AccessRequest.CreateRole("empty"));
        var restored =
                SnapshotCodec.decode(SnapshotCodec.encode(cluster.state())).access();
        assertEquals(List.of("empty", "shop"), List.copyOf(restored.roles().names()));
        assertEquals(
                List.of(new RoleGrant("shop", "ann")), restored.roles().grants().toList());
        assertEquals(List.of(READ), restored.rules().toList());
    }
}
