package io.weirlog.server.mover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.coordinator.queue.message.Configurer;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.queue.LetterCodec;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.request.LoginMethod;
import io.weirlog.server.security.AclAuthorizer;
import io.weirlog.server.security.AuditLog;
import io.weirlog.server.security.DenialRecorder;
import io.weirlog.server.security.FixedRights;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConfigurerRightsTest {
    private static final ClientIdentity NOBODY =
            ClientIdentity.at("client", Optional.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)));

    private AccessImage access = AccessImage.EMPTY;
    private boolean hasAdminToken = true;

    private LetterRights rights() {
        return new LetterRights(new AclAuthorizer(
                AuthMode.ON,
                new FixedRights(Set.of(), hasAdminToken, () -> MetadataImage.EMPTY),
                () -> access,
                new DenialRecorder(new SimpleMeterRegistry(), new AuditLog(Clock.systemUTC()))));
    }

    private static AccessRule reads(String user, String topic) {
        return new AccessRule(
                ResourcePattern.literal(ResourceType.TOPIC, topic), user, HostPattern.ANY, Operation.READ, true);
    }

    private static AccessRule writes(String user, String topic, boolean allow) {
        return new AccessRule(
                ResourcePattern.literal(ResourceType.TOPIC, topic), user, HostPattern.ANY, Operation.WRITE, allow);
    }

    private void add(AccessRule rule) {
        access = access.evolve(new AccessEvent.RulesChanged(List.of(), List.of(rule)));
    }

    private static Configurer stored(ClientIdentity client) {
        return LetterCodec.configurer(
                LetterCodec.value(LetterRights.configurer(client)).build());
    }

    private static Configurer user(String name, LoginMethod method, String... roles) {
        return stored(NOBODY.provedToBe(new Principal.User(name, method, Set.of(roles), Optional.empty())));
    }

    private boolean copies(Configurer who) {
        return rights().refusal(who, "pay", "dead").isEmpty();
    }

    @Test
    void theAdminTokenCountsOnlyWhileTheBrokerHasOne() {
        add(reads(AccessRule.EVERYBODY, "dead"));
        var admin = user("admin", LoginMethod.ADMIN_TOKEN);
        assertTrue(copies(admin));
        assertTrue(rights().redriveRefusal(admin, "dead", "pay").isEmpty());
        assertFalse(copies(user("admin", LoginMethod.OPENID)));
        hasAdminToken = false;
        assertFalse(copies(admin));
        assertTrue(rights().redriveRefusal(admin, "dead", "pay").isPresent());
    }

    @Test
    void aUserCannotWriteAForbiddenTopicByBuryingItsOwnRecords() {
        var ann = user("ann", LoginMethod.TOKEN);
        add(writes("ann", "pay", true));
        assertTrue(copies(ann), "a mere producer buries nothing");
        add(reads("ann", "pay"));
        assertFalse(copies(ann));
        assertTrue(copies(user("ann", LoginMethod.FORWARDED)), "a bare name may have the right by a role");
        add(writes(AccessRule.EVERYBODY, "dead", true));
        assertTrue(copies(ann));
        add(writes("ann", "dead", false));
        assertFalse(copies(ann));
    }

    @Test
    void aClaimedRoleAllowsNoCopyThatItsUserCouldReadWithoutIt() {
        var ann = user("ann", LoginMethod.OPENID, "staff");
        access = access.evolve(new AccessEvent.RoleCreated("staff"));
        add(reads("", "dead").forRole("staff"));
        assertFalse(copies(ann));
        add(reads("", "pay").forRole("staff"));
        assertTrue(copies(ann));
        add(reads("ann", "dead"));
        assertFalse(copies(ann), "the provider may have withdrawn the role");
        add(reads("ann", "pay"));
        assertTrue(copies(ann));
    }

    @Test
    void noWithdrawnRoleLetsItsUserReadDeadJobs() {
        var ann = user("ann", LoginMethod.OPENID, "payroll", "support");
        access = access.evolve(new AccessEvent.RoleCreated("payroll")).evolve(new AccessEvent.RoleCreated("support"));
        add(reads("", "pay").forRole("payroll"));
        add(reads("", "dead").forRole("payroll"));
        assertTrue(copies(ann));
        add(reads("", "dead").forRole("support"));
        assertFalse(copies(ann), "the provider may have left her only the role support");
        add(reads("", "pay").forRole("support"));
        assertTrue(copies(ann));
    }

    @Test
    void noWithdrawnRoleLetsItsUserWriteTheDeadTopic() {
        var ann = user("ann", LoginMethod.OPENID, "reader", "writer", "owner");
        ann.roles().forEach(role -> access = access.evolve(new AccessEvent.RoleCreated(role)));
        add(reads("", "pay").forRole("reader"));
        add(writes("", "pay", true).forRole("writer"));
        add(writes("", "dead", true).forRole("owner"));
        assertFalse(copies(ann));
        add(writes("", "dead", true).forRole("writer"));
        assertTrue(copies(ann));
    }

    @Test
    void theRolesOfATokenAndTheAddressAreKept() {
        assertEquals(
                new Configurer("ann", Configurer.Login.USER, List.of("a", "b"), NOBODY.peerHost()),
                user("ann", LoginMethod.OPENID, "b", "a"));
    }

    @ParameterizedTest
    @EnumSource(names = {"TOKEN", "FORWARDED"})
    void aUserStopsOnlyCopiesThatWouldShowItForbiddenRecords(LoginMethod method) {
        var ann = user("ann", method);
        assertTrue(copies(stored(NOBODY)));
        assertTrue(copies(ann));
        add(reads("ann", "dead"));
        assertFalse(copies(ann));
        add(reads("ann", "pay"));
        assertTrue(copies(ann));
    }

    @Test
    void aClientThatAddsATopicAnswersOnlyForThatTopic() {
        var ann = user("ann", LoginMethod.TOKEN);
        var bob = user("bob", LoginMethod.TOKEN);
        var wished = QueueSettings.DEFAULT.toBuilder().topics(Map.of("pay", 0)).deadTopic(Optional.of("dead"));
        var first = ann.signed(QueueSettings.DEFAULT, wished.build(), true);
        var second = first.toBuilder().topics(Map.of("pay", 0, "mail", 0)).build();
        assertEquals(
                Map.of("pay", ann, "mail", bob),
                bob.signed(first, second, false).configurers());
    }
}
