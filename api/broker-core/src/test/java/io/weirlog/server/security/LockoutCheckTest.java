package io.weirlog.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.server.request.ClientIdentity;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LockoutCheckTest {
    private static final AccessRule ANN_MAY = rule("CN=ann", HostPattern.ANY, true);

    private static final MetadataImage IMAGE = image(ANN_MAY);

    private static AccessRule rule(String principal, HostPattern host, boolean allow) {
        return new AccessRule(ResourcePattern.CLUSTER, principal, host, Operation.ALTER, allow);
    }

    private static MetadataImage image(AccessRule... rules) {
        var raised = apply(MetadataState.EMPTY, new MetadataCommand.FinalizeFeatureLevel(id(), 2));
        return MetadataImage.of(apply(raised, new MetadataCommand.AlterAccess(id(), add(rules))));
    }

    private static MetadataState apply(MetadataState state, MetadataCommand command) {
        return MetadataMachine.apply(state, state.index() + 1, command).state();
    }

    private static RequestId id() {
        return new RequestId(UUID.randomUUID());
    }

    private static AccessRequest.AlterRules add(AccessRule... rules) {
        return new AccessRequest.AlterRules(List.of(), List.of(rules));
    }

    private static ClientIdentity author(ClientIdentity.Principal principal) {
        return new ClientIdentity(principal, "", Optional.of(new InetSocketAddress("10.0.0.1", 5)), "client");
    }

    private static boolean locksOut(AccessRequest.AlterRules change, String subject) {
        return LockoutCheck.follows(IMAGE, change, author(new ClientIdentity.Principal.Certificate(subject)));
    }

    @Test
    void whoeverLosesTheRightToChangeRulesIsLockedOut() {
        assertEquals(true, locksOut(new AccessRequest.AlterRules(List.of(ANN_MAY), List.of()), "CN=ann"));
        assertEquals(true, locksOut(add(rule("*", HostPattern.parse("10.0.0.0/8"), false)), "CN=ann"));
        assertEquals(false, locksOut(add(rule("*", HostPattern.parse("11.0.0.0/8"), false)), "CN=ann"));
        assertEquals(false, locksOut(add(rule("CN=bob", HostPattern.ANY, false)), "CN=ann"));
        var replaced = new AccessRequest.AlterRules(
                List.of(ANN_MAY), List.of(rule("CN=ann", HostPattern.parse("10.0.0.1"), true)));
        assertEquals(false, locksOut(replaced, "CN=ann"));
    }

    @Test
    void whoeverHasTheRightFromElsewhereIsNot() {
        var change = add(rule("*", HostPattern.ANY, false));
        assertEquals(false, locksOut(change, "CN=admin"));
        assertEquals(false, LockoutCheck.follows(IMAGE, change, author(new ClientIdentity.Principal.Anonymous())));
    }
}
