package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every API in every version that is announced: an answer with a field that the version does not have is no answer.
@Tag("slow")
class AllVersionsTest {
    /// Requests of members that their group does not know. [MembershipVersionsTest] has those of real ones.
    private static final Set<ApiKeys> OF_STRANGERS =
            Set.of(ApiKeys.JOIN_GROUP, ApiKeys.SYNC_GROUP, ApiKeys.HEARTBEAT, ApiKeys.LEAVE_GROUP);

    /// They change what comes over a connection. [LoginTest] has them.
    private static final Set<ApiKeys> OF_LOGINS = Set.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.in(folder).start();
        node.create(Samples.TOPIC, 2);
        for (int version = ApiKeys.DELETE_TOPICS.oldestVersion(); version <= 6; version++) {
            node.create(AdminSamples.deleted(version), 1);
        }
        GroupSamples.make(node);
        TransactionSamples.make(node);
        node.client().admin().access().createUser("known", "secret".toCharArray());
    }

    @Test
    void kafkasClassesReadEachAnswer() throws IOException {
        var id = KafkaSide.topicId(node, Samples.TOPIC);
        try (var client = Wire.to(node)) {
            for (var api : versions(client).data().apiKeys()) {
                var key = ApiKeys.forId(api.apiKey());
                if (OF_LOGINS.contains(key)) {
                    continue;
                }
                for (var version = Math.max(api.minVersion(), key.oldestVersion());
                        version <= api.maxVersion();
                        version++) {
                    ShareSamples.prepare(client, key, id);
                    var request = key == ApiKeys.ALTER_REPLICA_LOG_DIRS
                            ? AdminSamples.moveTo(
                                    node.client().disks().list().getFirst().path())
                            : TopicIds.with(id, Samples.request(key, version));
                    var answer = client.ask(key, version, request);
                    var what = key + " " + version + ": " + answer;
                    var errors = answer.errorCounts().keySet();
                    if (OF_STRANGERS.contains(key)) {
                        assertTrue(errors.contains(Errors.UNKNOWN_MEMBER_ID), what);
                    } else {
                        assertEquals(Set.of(Errors.NONE), errors, what);
                    }
                }
            }
        }
    }

    private static ApiVersionsResponse versions(Wire client) throws IOException {
        return (ApiVersionsResponse) client.ask(ApiKeys.API_VERSIONS, 4, Samples.request(ApiKeys.API_VERSIONS, 4));
    }

    /// librdkafka compresses only for a broker that names version 0 of Produce, and never sends it.
    @Test
    void namesOldVersionsOfProduceAndClosesThem() throws IOException {
        try (var client = Wire.to(node)) {
            var produce = Objects.requireNonNull(versions(client).apiVersion(ApiKeys.PRODUCE.id));
            assertEquals(0, produce.minVersion());
            var request = Samples.request(ApiKeys.PRODUCE, 3);
            var header = client.header(ApiKeys.PRODUCE, 3);
            var bytes = Wire.framed(header, request);
            bytes[7] = 2;
            client.send(bytes);
            assertTrue(client.isClosed());
        }
    }

    @Test
    void fetchesInEachVersionWhatWasProducedInEach() throws IOException {
        node.create("each", 1);
        var id = KafkaSide.topicId(node, "each");
        var values = new ArrayList<String>();
        try (var client = Wire.to(node)) {
            for (int version = ApiKeys.PRODUCE.oldestVersion(); version <= ApiKeys.PRODUCE.latestVersion(); version++) {
                var value = "produced in version " + version;
                values.add(value);
                var request = Samples.produce("each", -1, Samples.records(value));
                client.ask(ApiKeys.PRODUCE, version, TopicIds.with(id, request));
            }
            for (int version = ApiKeys.FETCH.oldestVersion(); version <= ApiKeys.FETCH.latestVersion(); version++) {
                var partition = Samples.fetched(client, version, TopicIds.with(id, Samples.fetch("each", 0)));
                assertEquals(values.size(), partition.highWatermark());
                assertEquals(values, Samples.values(FetchResponse.recordsOrFail(partition)));
            }
        }
    }
}
