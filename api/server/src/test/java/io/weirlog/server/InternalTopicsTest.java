package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.coordinator.LoneBroker;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.security.AclAuthorizer;
import io.weirlog.server.security.AuditLog;
import io.weirlog.server.security.DenialRecorder;
import io.weirlog.server.security.FixedRights;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InternalTopicsTest {

    @Test
    void onlyALiteralRuleOpensTheDelayedRecords(@TempDir Path folder) throws Exception {
        try (var broker = new LoneBroker(folder)) {
            var fixed = new FixedRights(Set.of(), false, broker.topics()::image);

            var every = ResourcePattern.literal(ResourceType.TOPIC, "*");
            var prefix = new ResourcePattern(ResourceType.TOPIC, InternalTopics.DELAYED, true);
            var literal = ResourcePattern.literal(ResourceType.TOPIC, InternalTopics.DELAYED);
            assertFalse(mayRead(fixed, InternalTopics.DELAYED, rule(every, true), rule(prefix, true)));
            assertTrue(mayRead(fixed, InternalTopics.DELAYED, rule(every, true), rule(literal, true)));
            assertFalse(mayRead(fixed, InternalTopics.DELAYED, rule(every, false), rule(literal, true)));
            assertFalse(
                    mayRead(fixed, "__offsets", rule(ResourcePattern.literal(ResourceType.TOPIC, "__offsets"), true)));
        }
    }

    private static AccessRule rule(ResourcePattern topics, boolean allow) {
        return new AccessRule(topics, "ann", HostPattern.ANY, Operation.READ, allow);
    }

    private static boolean mayRead(FixedRights fixed, String topic, AccessRule... rules) {
        var access = AccessImage.EMPTY.evolve(new AccessEvent.RulesChanged(List.of(), List.of(rules)));
        var refusals = new DenialRecorder(new SimpleMeterRegistry(), new AuditLog(Clock.systemUTC()));
        var ann = ClientIdentity.at("client", Optional.empty()).provedToBe("ann");
        return new AclAuthorizer(AuthMode.ON, fixed, () -> access, refusals)
                .permits(ann, Operation.READ, ResourceType.TOPIC, topic);
    }
}
