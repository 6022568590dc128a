package io.weirlog.server.grpc.plan;

import static io.weirlog.server.fixture.Refusals.problemOf;
import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.server.fixture.SomeRequests.quotaRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.weirlog.common.KeyHash;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestPlan;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.Change;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.PlanChangeRequest;
import io.weirlog.v1.PlanServiceGrpc;
import io.weirlog.v1.QuotaSubject;
import io.weirlog.v1.RecordEncoding;
import io.weirlog.v1.SchemaDefinition;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The plan of one record, while its topic and its subject change.
@Timeout(60)
class RecordPlansTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED =
            Shared.node("schemas", folder -> NodeSetup.in(folder).withSchemas().start());

    private final TestNode node = SHARED.get();

    private static AppendRequest.Builder append(String topic, String key, String value) {
        var request = AppendRequest.newBuilder().setTopic(topic);
        request.getRecordsBuilder()
                .addRecordsBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value));
        return request;
    }

    private TestPlan encoding(AppendRequest.Builder request) {
        var change = Change.newBuilder()
                .setAppend(request)
                .setEncoding(RecordEncoding.newBuilder().setKey(true).setValue(true));
        var planned = PlanServiceGrpc.newBlockingStub(node.channel)
                .planChange(PlanChangeRequest.newBuilder().setChange(change).build());
        return new TestPlan(node.channel, planned.getPlan());
    }

    private int register(String subject, String moreFields) {
        var text = "{'type':'record','name':'R','fields':[{'name':'item','type':'string'}" + moreFields + "]}";
        var schema = SchemaDefinition.newBuilder().setText(text.replace('\'', '"'));
        return node.client().schemas().register(subject, schema.build()).getId();
    }

    @Test
    void theRecordFollowsItsKeyToANewPartition() {
        var topic = SHARED.name("keyed");
        node.create(topic, 1);
        var plan = encoding(append(topic, "ann", "plain")).says("in partition 0.", "value | 5 | plain");
        var _ = node.admin()
                .createPartitions(CreatePartitionsRequest.newBuilder()
                        .setName(topic)
                        .setPartitions(6)
                        .build());
        int own = KeyHash.partition("ann".getBytes(StandardCharsets.UTF_8), 6);

        var second = plan.stale().says("in partition " + own + ".");
        assertEquals(
                "Written to partition " + own + ", offset 0.", second.confirm().getReport());
        assertEquals(List.of("plain"), node.values(topic, own));
        assertEquals(List.of(), node.values(topic, 0));
        encoding(append(topic, "ann", "").setPartition(0)).says("The key belongs to partition " + own);
    }

    @Test
    void aRepeatedConfirmationStoresTheRecordOnce() {
        var topic = SHARED.name("repeated");
        node.create(topic, 3);
        var keyless = append(topic, "", "once");
        keyless.getRecordsBuilder().getRecordsBuilder(0).clearKey();
        var plan = TestPlan.of(node.channel, keyless);
        assertEquals(plan.confirm().getReport(), plan.confirm().getReport());
        TestPlan.of(node.channel, keyless).confirm();
        assertEquals(
                2,
                IntStream.range(0, 3).map(one -> node.values(topic, one).size()).sum());
    }

    @Test
    void theWriteQuotaCountsARecordOnceAndNoOtherChange() {
        var topic = SHARED.name("limited");
        node.create(topic, 1);
        var _ = AccessServiceGrpc.newBlockingStub(node.channel)
                .alterQuota(quotaRequest(QuotaSubject.newBuilder().setClientId(topic), "bytes_written_per_second", 10));
        var name = new Metadata();
        name.put(Metadata.Key.of("weirlog-client-id", Metadata.ASCII_STRING_MARSHALLER), topic);
        var limited = ClientInterceptors.intercept(node.channel, MetadataUtils.newAttachHeadersInterceptor(name));
        var request = append(topic, "ann", "x".repeat(10_000));

        TestPlan.of(limited, request).confirm();
        assertEquals(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED, refusal(TestPlan.of(limited, request)::confirm));
        TestPlan.of(limited, CreatePartitionsRequest.newBuilder().setName(topic).setPartitions(2))
                .confirm();
        assertEquals(1, node.values(topic, 0).size());
    }

    @Test
    void theValueIsEncodedWithTheVersionThatWasShown() {
        var topic = SHARED.name("typed");
        node.create(topic, 1);
        var request = append(topic, "ann", "{\"item\": \"pen\"}");
        request.getRecordsBuilder().getRecordsBuilder(0).addHeadersBuilder().setKey("__value_schema_id");
        var plain = encoding(request);
        register(topic + "-value", "");
        var first = plain.stale().says("encoded with version 1 of " + topic + "-value");
        int id = register(topic + "-value", ",{'name':'count','type':'int','default':1}");

        first.stale().says("version 2 of", "value | 10 |").confirm();
        var stored = node.fetch(topic, 0, 0).getRecords().getRecordsList();
        assertEquals(1, stored.size());
        assertEquals(
                ByteString.copyFrom(new byte[] {0, 0, 0, 0, (byte) id, 6, 'p', 'e', 'n', 2}),
                stored.getFirst().getValue());
        assertEquals(List.of(), stored.getFirst().getHeadersList());
        var misfit = problemOf(() -> encoding(append(topic, "ann", "{\"item\": 5}")));
        assertTrue(misfit.getMessage().startsWith("the value does not fit version 2 of"), misfit::getMessage);
    }

    @Test
    void thePlanRefusesWhatTheAppendWould() {
        var topic = SHARED.name("strict");
        node.create(
                topic,
                1,
                Map.of("max.message.bytes", "1024", "cleanup.policy", "compact", "value.schema.required", "true"));
        var keyless = append(topic, "", "");
        keyless.getRecordsBuilder().getRecordsBuilder(0).clearKey();
        for (var request : List.of(
                append(topic, "ann", "x".repeat(2_000)),
                append(topic, "ann", "no schema"),
                append(topic, "ann", "").setPartition(1),
                append(topic + "-missing", "ann", ""),
                keyless)) {
            var real = problemOf(() -> node.producer().append(request.build()));
            var planned = problemOf(() -> TestPlan.of(node.channel, request));
            assertEquals(real.getMessage(), planned.getMessage());
        }

        var tombstone = append(topic, "ann", "");
        tombstone.getRecordsBuilder().getRecordsBuilder(0).clearValue();
        var plan = encoding(tombstone).says("tombstone");
        plan.confirm();
        assertFalse(node.fetch(topic, 0, 0).getRecords().getRecords(0).hasValue());

        node.deleteTopic(topic);
        node.create(topic, 1);
        assertEquals(ErrorReason.ERROR_REASON_TOPIC_ID_MISMATCH, refusal(plan::confirm));
    }
}
