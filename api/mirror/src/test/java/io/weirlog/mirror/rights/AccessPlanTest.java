package io.weirlog.mirror.rights;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.access.AccessDecision;
import io.weirlog.metadata.access.AccessEntry;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.access.RoleGrant;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.SiteImage;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Carries out plans with the metadata's machine.
class AccessPlanTest {
    private static final List<String> USERS = List.of("ann", "bob");
    private static final List<String> ROLES = List.of("staff", "guests", "audit");
    private static final List<String> TOPICS = List.of("orders", "salaries");
    private static final Set<String> MIRROR = Set.of("mirror");

    private final Random random = new Random(1);
    private final Site east = new Site();
    private final Site west = new Site();

    private static final class Site {
        MetadataState state =
                MetadataState.EMPTY.evolve(new MetadataEvent.FeatureLevelFinalized(FeatureRange.SUPPORTED.max()));

        Site() {
            become(SiteImage.Role.STANDBY);
        }

        void become(SiteImage.Role role) {
            state = state.evolve(new MetadataEvent.SiteChanged(new SiteImage(role, 0, "pair", "", 1)));
        }

        boolean accepts(AccessRequest request) {
            long index = state.index() + 1;
            var applied = MetadataMachine.apply(
                    state, index, new MetadataCommand.AlterAccess(new RequestId(new UUID(1, index)), request));
            state = applied.state();
            return applied.reply() instanceof MetadataReply.Done;
        }

        void make(AccessRequest... requests) {
            List.of(requests).forEach(request -> assertTrue(accepts(request), request::toString));
        }

        AccessRequest.Follow request(AccessSteps.Step step) {
            return new AccessRequest.Follow(
                    state.access().sharing().imports(), step.changes(), step.unshared(), step.shared());
        }

        AccessPlan plan(Site source, String pair) {
            return new AccessPlan(new AccessView(source.state.access(), true, ""), state.access(), MIRROR, pair);
        }

        void follow(Site source) {
            plan(source, "pair").steps().forEach(step -> make(request(step)));
        }

        Set<AccessEntry> entries() {
            return state.access().entries().collect(Collectors.toSet());
        }
    }

    @Test
    void aStandbyEqualsItsSourceAndNoStepAllowsMoreThanBeforeOrAfter() {
        var source = east;
        var standby = west;
        for (int round = 0; round < 400; round++) {
            for (int i = random.nextInt(12); i > 0; i--) {
                var _ = source.accepts(anyChange());
            }
            var before = standby.state.access();
            for (var step : standby.plan(source, "pair").steps()) {
                standby.make(standby.request(step));
                for (var user : USERS) {
                    var now = readable(standby.state.access(), user);
                    assertTrue(
                            readable(before, user).containsAll(now)
                                    || readable(source.state.access(), user).containsAll(now),
                            step::toString);
                }
            }
            assertEquals(source.entries(), standby.entries());
            assertEquals(
                    source.entries().size(),
                    standby.state.access().sharing().marks().size());
            assertEquals(List.of(), standby.plan(source, "pair").steps());
            if (random.nextInt(5) == 0) {
                var former = source;
                source = standby;
                standby = former;
            }
        }
    }

    private static List<String> readable(AccessImage image, String user) {
        return TOPICS.stream()
                .filter(topic -> image.decisions()
                                .check(
                                        user,
                                        Set.of(),
                                        InetAddress.getLoopbackAddress(),
                                        Operation.READ,
                                        ResourceType.TOPIC,
                                        topic)
                        instanceof AccessDecision.Allowed)
                .toList();
    }

    private AccessRequest anyChange() {
        var user = any(USERS);
        var role = any(ROLES);
        var own = new AccessRule(
                ResourcePattern.literal(ResourceType.TOPIC, any(TOPICS)),
                user,
                HostPattern.ANY,
                Operation.READ,
                random.nextInt(3) > 0);
        var rule = random.nextInt(4) == 0 ? own : own.forRole(role);
        var tokens = east.state.access().tokens(user).toList();
        return switch (random.nextInt(16)) {
            case 0 -> password(user);
            case 1 -> new AccessRequest.DeleteUser(user);
            case 2 -> token(user);
            case 3 ->
                new AccessRequest.RevokeToken(
                        tokens.isEmpty() ? "" : any(tokens).id());
            case 4, 5 -> new AccessRequest.CreateRole(role);
            case 6 -> new AccessRequest.DeleteRole(role);
            case 7, 8 -> new AccessRequest.GrantRole(new RoleGrant(role, user));
            case 9 -> new AccessRequest.RevokeRole(new RoleGrant(role, user));
            case 10 ->
                new AccessRequest.AlterQuota(
                        new QuotaEntity(Optional.of(new QuotaEntity.Name.Named(user)), Optional.empty()),
                        random.nextBoolean() ? Map.of(any(List.of(QuotaKey.values())), 1.0) : Map.of(),
                        Set.of(QuotaKey.values()));
            case 11 ->
                new AccessRequest.AlterCapacityQuota(
                        new CapacitySubject.Topics("shop-"),
                        random.nextBoolean() ? Map.of(CapacityKey.PARTITIONS, 1L + random.nextInt(2)) : Map.of(),
                        Set.of(CapacityKey.values()),
                        Optional.of(user).filter(_ -> random.nextBoolean()));
            case 12 -> new AccessRequest.AlterRules(List.of(rule), List.of());
            default -> new AccessRequest.AlterRules(List.of(), List.of(rule));
        };
    }

    @Test
    void whatOnlyTheStandbyHasHadStaysAndIsReportedIfItConcernsOthers() {
        east.make(new AccessRequest.CreateRole("staff"), password("ann"), token("mirror"), reads("mirror"));
        west.make(password("ann"), token("auditor"), reads("auditor"), token("mirror"), reads("ann"));
        west.make(
                new AccessRequest.CreateRole("audit"), new AccessRequest.GrantRole(new RoleGrant("audit", "auditor")));
        var own = west.entries();
        west.follow(east);
        west.make(new AccessRequest.GrantRole(new RoleGrant("staff", "auditor")));
        own.addAll(List.of(new AccessEntry.Role("staff"), new RoleGrant("staff", "auditor")));
        east.make(new AccessRequest.DeleteRole("staff"), password("ann"));

        west.follow(east);

        assertEquals(own, west.entries());
        var plan = west.plan(east, "pair");
        assertEquals(List.of("ann", "auditor"), plan.ownUsers());
        assertEquals(
                List.of("only the standby has the rule that allows the user 'ann' READ on topic '*'"),
                plan.surplus().toList());
    }

    @Test
    void aSourceThatNeverHadALoginDoesNotRemoveIt() {
        east.make(token("ann"));
        west.follow(east);
        var copied = west.entries();

        var withoutLogins = new AccessView(AccessImage.EMPTY, false, "");
        assertEquals(List.of(), new AccessPlan(withoutLogins, west.state.access(), MIRROR, "pair").steps());
        west.plan(new Site(), "another pair").steps().forEach(step -> west.make(west.request(step)));
        assertEquals(copied, west.entries());
    }

    @Test
    void aLateImportAndOneThatMeetsANewPasswordAreRefused() {
        east.make(password("ann"));
        var late = west.request(west.plan(east, "pair").steps().getFirst());
        west.follow(east);
        west.make(new AccessRequest.DeleteUser("ann"));
        assertFalse(west.accepts(late));

        west.follow(east);
        east.make(new AccessRequest.DeleteUser("ann"));
        var removal = west.request(west.plan(east, "pair").steps().getFirst());
        west.become(SiteImage.Role.PROMOTING);
        assertFalse(west.accepts(removal));
        west.become(SiteImage.Role.STANDBY);
        west.make(password("ann"));
        assertFalse(west.accepts(removal));
    }

    @Test
    void aUserDoesNotOutliveHerDeletionByChangingHerPasswordInTheStandby() {
        east.make(password("ann"));
        west.follow(east);
        var login = west.state.access().user("ann").orElseThrow().credentials();
        var change = new AccessRequest.ChangeOwnPassword(
                new UserCredentials("ann", password("ann").set()),
                login.values().iterator().next().storedKey());

        boolean isChanged = west.accepts(change);
        east.make(new AccessRequest.DeleteUser("ann"));
        west.follow(east);

        assertEquals(Set.of(), west.entries());
        assertFalse(isChanged);
    }

    @Test
    void aRehearsalRevokesButAddsNothing() {
        west.make(token("ann"));
        west.become(SiteImage.Role.REHEARSING);

        List.of(token("bob"), password("bob"), reads("bob")).forEach(request -> assertFalse(west.accepts(request)));
        west.make(new AccessRequest.DeleteUser("ann"));
        assertEquals(Set.of(), west.entries());
    }

    private static AccessRequest reads(String user) {
        var rule = new AccessRule(
                ResourcePattern.literal(ResourceType.TOPIC, "*"), user, HostPattern.ANY, Operation.READ, true);
        return new AccessRequest.AlterRules(List.of(), List.of(rule));
    }

    private AccessRequest.AlterUser password(String user) {
        var credential = new ScramCredential(secret(), 4_096, secret(), secret());
        return new AccessRequest.AlterUser(
                user, AccessRequest.Expected.ANYTHING, Map.of(ScramMechanism.SCRAM_SHA_256, credential), Set.of());
    }

    private AccessRequest token(String user) {
        return new AccessRequest.CreateToken(new AccessToken(user, secret(), Instant.EPOCH, ""));
    }

    private SecretBytes secret() {
        var bytes = new byte[AccessToken.HASH_BYTES];
        random.nextBytes(bytes);
        return SecretBytes.of(bytes);
    }

    private <T> T any(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
