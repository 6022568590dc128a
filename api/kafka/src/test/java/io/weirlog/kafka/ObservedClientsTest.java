package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.Counter;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With `auth.mode=observe` the node counts every request that `on` would refuse.
class ObservedClientsTest {
    private static double refusals(TestNode node) {
        return KafkaSide.of(node)
                .meters()
                .find("weirlog.access.refusals")
                .tag("outcome", "observed")
                .counters()
                .stream()
                .mapToDouble(Counter::count)
                .sum();
    }

    @Test
    void aClientWithoutALoginIsCountedThoughARuleAllowsItsRequest(@TempDir Path folder) throws Exception {
        try (var node = KafkaSetup.in(folder)
                        .with(SecurityKeys.AUTH_MODE, "observe")
                        .start();
                var ann = Wire.to(node);
                var nobody = Wire.to(node)) {
            node.create(Samples.TOPIC, 1);
            var access = node.client().admin().access();
            var forAll = AccessRule.allow(AccessRule.ANY, AccessOperation.ALL, ResourceType.TOPIC, AccessRule.ANY);
            access.alterRules(List.of(), List.of(forAll), true);
            var token = access.createToken("ann", Duration.ofHours(1), "").text();
            var before = refusals(node);

            assertEquals(Errors.NONE, Logged.in(ann, token).error());
            ann.ask(ApiKeys.METADATA, 12, Samples.request(ApiKeys.METADATA, 12));
            assertEquals(before, refusals(node));

            nobody.ask(ApiKeys.METADATA, 12, Samples.request(ApiKeys.METADATA, 12));
            assertEquals(before + 1, refusals(node));
        }
    }
}
