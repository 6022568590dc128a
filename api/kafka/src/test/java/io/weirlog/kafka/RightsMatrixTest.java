package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.security.RequiredPermission;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every API × no identity, an identity without a right, and one with all that its handler lists. A new API needs
/// a sample.
class RightsMatrixTest {
    private static final Set<ApiKeys> OPEN =
            Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    private static final SomeRights RIGHTS = new SomeRights();

    @AutoClose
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

    @Test
    void nobodyIsServedWithoutALogin() throws IOException {
        var every = everything();
        RIGHTS.give(every);
        for (var api : KafkaSide.of(node).apis().all()) {
            if (!OPEN.contains(api.key())) {
                try (var client = Wire.to(node)) {
                    client.send(
                            api.key(),
                            api.maxVersion(),
                            TopicIds.with(topic, Samples.request(api.key(), api.maxVersion())));
                    assertTrue(client.isClosed(), api.key().name);
                }
            }
        }
    }

    static Set<RequiredPermission.Some> everything() {
        var every = new HashSet<RequiredPermission.Some>();
        for (var type : ResourceType.values()) {
            for (var operation : Operation.values()) {
                every.add(new RequiredPermission.Some(operation, type));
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
                others.remove(one.permission());
                if (one.api().key() == ApiKeys.INIT_PRODUCER_ID) {
                    others.remove(new RequiredPermission.Some(Operation.IDEMPOTENT_WRITE, ResourceType.CLUSTER));
                }
                if (one.api().key() == ApiKeys.CREATE_TOPICS) {
                    others.remove(new RequiredPermission.Some(Operation.CREATE, ResourceType.CLUSTER));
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
    void theListedPermissionsAreEnough() throws IOException {
        for (var one : RightsCase.all(node)) {
            RIGHTS.give(Set.copyOf(one.api().permissions()));
            var errors = one.ask(node, token);
            assertFalse(RightsCase.isRefusal(errors), one + ": " + errors);
        }
    }

    /// In version 0 a request without topics asks for all of them, so the denied topic must not just be removed.
    @Test
    void theOldestMetadataRequestShowsNoTopicInPlaceOfADeniedOne() throws IOException {
        RIGHTS.give(Set.of());
        try (var client = Wire.to(node)) {
            Logged.in(client, token);
            var request = new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName("foreign")));
            var answer = (MetadataResponseData)
                    client.ask(ApiKeys.METADATA, 0, request).data();
            var denied = new MetadataResponseTopic()
                    .setName("foreign")
                    .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            assertEquals(List.of(denied), List.copyOf(answer.topics()));
        }
    }

    @Test
    void aWaitingFetchGetsNoRecordThatIsWrittenAfterItsPermissionWasWithdrawn() throws Exception {
        node.create("withdrawn", 1);
        RIGHTS.give(everything());
        try (var reader = Wire.to(node);
                var writer = Wire.to(node)) {
            Logged.in(reader, token);
            Logged.in(writer, token);
            var questions = RIGHTS.questions();
            var fetch = reader.send(
                    ApiKeys.FETCH,
                    12,
                    Samples.fetch("withdrawn", 0).setMinBytes(1).setMaxWaitMs(60_000));
            await(() -> RIGHTS.questions() > questions);
            RIGHTS.give(Set.of(new RequiredPermission.Some(Operation.WRITE, ResourceType.TOPIC)));
            writer.ask(ApiKeys.PRODUCE, 12, Samples.produce("withdrawn", -1, Samples.records("too late")));

            var answer = (FetchResponseData) reader.read(fetch).data();
            var partition = answer.responses().getFirst().partitions().getFirst();
            assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED.code(), partition.errorCode());
            assertEquals(0, partition.records().sizeInBytes());
        }
    }
}
