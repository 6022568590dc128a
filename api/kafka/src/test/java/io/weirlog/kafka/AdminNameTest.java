package io.weirlog.kafka;

import static io.weirlog.server.security.BrokerAuthenticator.ADMIN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.NodeSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The stored user `admin` and the admin token have one name and different rights.
@Tag("slow")
class AdminNameTest {
    private static Set<Errors> delete(Wire client, String topic) throws IOException {
        var request =
                new DeleteTopicsRequestData().setTopicNames(List.of(topic)).setTimeoutMs(20_000);
        return client.ask(ApiKeys.DELETE_TOPICS, 5, request).errorCounts().keySet();
    }

    @Test
    void aConnectionHasTheRightsOfItsLatestLogin(@TempDir Path folder) throws Exception {
        try (var former = KafkaSetup.enforcing(folder)
                .with(SecurityKeys.AUTH_SUPER_USERS, ADMIN)
                .start()) {
            former.client().admin().access().createUser(ADMIN, "secret".toCharArray());
        }
        try (var node = KafkaSetup.enforcing(folder).start()) {
            List.of("own", "foreign", "other").forEach(topic -> node.create(topic, 1));
            var access = node.client().admin().access();
            var stored = access.createToken(ADMIN, Duration.ofHours(1), "").text();
            access.alterRules(
                    List.of(), List.of(AccessRule.allow(ADMIN, AccessOperation.ALL, ResourceType.TOPIC, "own")), false);

            try (var consumer = KafkaClients.consumer(node, Logged.scram("SCRAM-SHA-256", ADMIN, "secret"))) {
                assertEquals(Set.of("own"), consumer.listTopics().keySet());
            }
            try (var client = Wire.to(node)) {
                assertEquals(
                        Errors.NONE, Logged.in(client, NodeSetup.ADMIN_TOKEN).error());
                assertEquals(Set.of(Errors.NONE), delete(client, "other"));
                assertEquals(Errors.NONE, Logged.in(client, stored).error());
                assertEquals(Set.of(Errors.TOPIC_AUTHORIZATION_FAILED), delete(client, "foreign"));
                assertEquals(Set.of(Errors.NONE), delete(client, "own"));
            }
        }
    }
}
