package io.weirlog.server.grpc.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.grpc.RpcTable;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.AclAuthorizer;
import io.weirlog.server.security.AuditLog;
import io.weirlog.server.security.DenialRecorder;
import io.weirlog.server.security.FixedRights;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CallAuthorizerTest {
    private static final AccessRule RULE = new AccessRule(
            new ResourcePattern(ResourceType.TOPIC, "orders", false), "ann", HostPattern.ANY, Operation.WRITE, true);

    private AccessImage access = AccessImage.EMPTY.evolve(new AccessEvent.RulesChanged(List.of(), List.of(RULE)));
    private int looks;

    /// A right to some topic takes a look at each rule of the client: too much for each append.
    @Test
    void theRequestsOfAStreamAreJudgedOnceForAllUntilARuleChanges() {
        var origin = RequestOrigin.current();
        origin.proved(origin.client().provedToBe("ann"));
        var auditLog = new AuditLog(Clock.systemUTC());
        var authorizer = new AclAuthorizer(
                AuthMode.ON,
                new FixedRights(Set.of(), false, () -> MetadataImage.EMPTY),
                () -> {
                    looks++;
                    return access;
                },
                new DenialRecorder(new SimpleMeterRegistry(), auditLog));
        var method = ProducerServiceGrpc.getProduceMethod().getFullMethodName();
        var callAuthorizer = new CallAuthorizer(
                RpcTable.table().stream()
                        .filter(rpc -> rpc.method().equals(method))
                        .findFirst()
                        .orElseThrow(),
                new Authentication(origin, Optional.empty(), Optional.empty()),
                authorizer,
                () -> MetadataImage.of(MetadataState.EMPTY),
                auditLog);
        var append = ProduceRequest.getDefaultInstance();
        assertTrue(callAuthorizer.refusal(append, true).isEmpty());
        looks = 0;
        for (int i = 0; i < 10; i++) {
            assertTrue(callAuthorizer.refusal(append, true).isEmpty());
        }
        assertEquals(10, looks, "whether the rules are still the same, and no more");
        access = access.evolve(new AccessEvent.RulesChanged(List.of(RULE), List.of()));
        assertTrue(callAuthorizer.refusal(append, true).isPresent());
        assertTrue(callAuthorizer.withdrawn().isPresent());
    }
}
