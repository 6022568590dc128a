package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.kafka.api.ApiRight.Need;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every API × no identity, an identity without a right, and one with all that [ApiRights] names. A new API needs a
/// row there, and a sample.
class RightsMatrixTest {
    private static final Set<ApiKeys> OPEN =
            Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    private static final SomeRights RIGHTS = new SomeRights();
    private static TestNode node;
    private static String token;
    private static Uuid topic;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.guarded(folder, RIGHTS).start();
        node.create(Samples.TOPIC, 2);
        topic = KafkaSide.topicId(node, Samples.TOPIC);
        var access = node.client().admin().access();
        token = access.createToken("ann", Duration.ofHours(1), "").text();
        access.createUser("ann", "secret".toCharArray());
        RIGHTS.give(everything());
        GroupSamples.make(node, Logged.scram("SCRAM-SHA-256", "ann", "secret"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void nobodyIsServedWithoutALogin() throws IOException {
        var every = everything();
        RIGHTS.give(every);
        for (var api : KafkaSide.of(node).apis().rows()) {
            if (!OPEN.contains(api.key())) {
                try (var client = Wire.to(node)) {
                    client.send(api.key(), api.to(), TopicIds.with(topic, Samples.request(api.key(), api.to())));
                    assertTrue(client.isClosed(), api.key().name);
                }
            }
        }
    }

    private static Set<Need> everything() {
        var every = new HashSet<Need>();
        for (var type : ResourceType.values()) {
            for (var operation : Operation.values()) {
                every.add(new Need(operation, type));
            }
        }
        return every;
    }

    @Test
    void allOtherRightsDoNotReplaceTheOneThatIsMissing() throws IOException {
        var served = new ArrayList<String>();
        for (var one : RightsCase.all(node)) {
            if (!one.isHidden()) {
                var others = everything();
                others.remove(one.need());
                if (one.api().key() == ApiKeys.INIT_PRODUCER_ID) {
                    others.remove(new Need(Operation.IDEMPOTENT_WRITE, ResourceType.CLUSTER));
                }
                if (one.api().key() == ApiKeys.CREATE_TOPICS) {
                    others.remove(new Need(Operation.CREATE, ResourceType.CLUSTER));
                }
                RIGHTS.give(others);
                var errors = one.ask(node, token);
                if (!RightsCase.isRefusal(errors)) {
                    served.add(one + ": " + errors);
                }
            }
        }
        assertEquals(List.of(), served);
    }

    @Test
    void whatTheTableNamesIsEnough() throws IOException {
        for (var one : RightsCase.all(node)) {
            RIGHTS.give(Set.copyOf(KafkaSide.of(node)
                    .rights()
                    .find(one.api().key())
                    .orElseThrow()
                    .needs()));
            var errors = one.ask(node, token);
            assertFalse(RightsCase.isRefusal(errors), one + ": " + errors);
        }
    }
}
