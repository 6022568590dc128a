package io.weirlog.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.weirlog.server.grpc.Rpc;
import io.weirlog.server.grpc.RpcTable;
import io.weirlog.v1.Change;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.Header;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MasksTest {
    private final Masks masks = new Masks(Set.of("iban", "pass word", "a/b"));

    private String shown(String value) {
        return masks.of(ConsumedRecord.newBuilder()
                        .setValue(ByteString.copyFromUtf8(value))
                        .build())
                .getValue()
                .toStringUtf8();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"iban\":\"AT61\"}|{\"iban\":\"•••\"}",
                "{\"iban\":{\"a\":1},\"b\":2}|{\"iban\":\"•••\",\"b\":2}",
                "[{\"to\":[{\"pass word\":null}]},12345678901234567890]|[{\"to\":[{\"pass"
                        + " word\":\"•••\"}]},12345678901234567890]",
                // The name can be written otherwise.
                "{\"\\u0069ban\":\"AT61\"}|{\"iban\":\"•••\"}",
                "{\"a\\/b\":\"AT61\"}|{\"a/b\":\"•••\"}",
                "\ufeff{\"iban\":\"AT61\"}|{\"iban\":\"•••\"}",
                // JSON may be kept as text in JSON.
                "{\"payload\":\"{\\\"iban\\\":\\\"AT61\\\"}\"}|{\"payload\":\"{\\\"iban\\\":\\\"•••\\\"}\"}",
                "[1,\"[{\\\"iban\\\":1}]\"]|[1,\"[{\\\"iban\\\":\\\"•••\\\"}]\"]",
                "\"{\\\"iban\\\":1}\"|\"{\\\"iban\\\":\\\"•••\\\"}\"",
                "\"iban\";\"AT61\"|\"iban\";\"AT61\"",
                // Only names count, and where there is nothing to hide nothing changes.
                "{ \"of\": \"iban\" }|{ \"of\": \"iban\" }",
                "iban=AT61|iban=AT61",
                "{\"iban\":1}{\"iban\":2}|•••",
                "{\"iban\":1|•••",
                // JSON as text that was cut off, and JSON in a field of CSV.
                "\"{\\\"iban\\\":\\\"AT61|•••",
                "\"{\"\"iban\"\":1}\",2|•••",
                // A later field with the same name does not cover an earlier one.
                "{\"to\":{\"iban\":\"AT61\"},\"to\":1}|{\"to\":{\"iban\":\"•••\"},\"to\":1}",
                "` \"{\\\"iban\\\":1}\"`|\"{\\\"iban\\\":\\\"•••\\\"}\"",
                "\"{\\\"iban\\\":1}\" and more|•••",
                "{\"iban\":0,\"a\":[1.10,-0,1e400,true,null]}|{\"iban\":\"•••\",\"a\":[1.10,-0,1e400,true,null]}",
            })
    void fieldsOfJsonAreHidden(String value, String shown) {
        assertEquals(shown, shown(value));
    }

    @Test
    void aLogLineWithABackslashIsNotHidden() {
        var line = "[INFO] opened C:\\temp";
        var record = ConsumedRecord.newBuilder()
                .setValue(ByteString.copyFromUtf8(line))
                .build();
        assertEquals(record, new Masks(Set.of("iban")).of(record));
    }

    /// Each level costs a pass over the value and a frame of the stack.
    @Test
    void jsonInTooManyTextsIsHidden() {
        var value = "{\"iban\":\"AT61\",\"innermost\":1}";
        for (int level = 0; level < 300; level++) {
            var escaped = value.replace("\\", "\\u005c").replace("\"", "\\u0022");
            value = "[".repeat(200) + "\"" + escaped + "\"" + "]".repeat(200);
        }
        var shown = shown(value);
        assertTrue(shown.contains("•••") && !shown.contains("AT61") && !shown.contains("innermost"));
    }

    /// As serializers write it that use a schema registry: a zero byte and the schema's number come first.
    @Test
    void jsonWithASchemaIsJson() {
        var schema = ByteString.copyFrom(new byte[] {0, 0, 0, 0, (byte) 200});
        var record =
                ConsumedRecord.newBuilder().setValue(schema.concat(ByteString.copyFromUtf8("{\"iban\":\"AT61\"}")));
        assertEquals(
                schema.concat(ByteString.copyFromUtf8("{\"iban\":\"•••\"}")),
                masks.of(record.build()).getValue());
    }

    @Test
    void soAreHeadersAndKeys() {
        var record = ConsumedRecord.newBuilder()
                .setOffset(6)
                .setKey(ByteString.copyFromUtf8("{\"iban\":1}"))
                .addHeaders(Header.newBuilder().setKey("iban").setValue(ByteString.copyFromUtf8("AT61")))
                .addHeaders(Header.newBuilder().setKey("iban"))
                .addHeaders(Header.newBuilder().setKey("from").setValue(ByteString.copyFrom(new byte[] {-1})));
        var shown = masks.of(record.build());
        assertEquals(6, shown.getOffset());
        assertEquals("{\"iban\":\"•••\"}", shown.getKey().toStringUtf8());
        assertEquals("•••", shown.getHeaders(0).getValue().toStringUtf8());
        assertEquals(record.getHeaders(1), shown.getHeaders(1));
        assertEquals(record.getHeaders(2), shown.getHeaders(2));
    }

    /// These calls have no masks, so a new field of bytes in their answers needs a decision.
    @Test
    void noCallThatIsOfferedByNameReturnsRecords() {
        var fields = new TreeSet<String>();
        for (var row : RpcTable.table()) {
            if (row.http() != Rpc.Http.NEVER) {
                var method = assertInstanceOf(
                        ProtoMethodDescriptorSupplier.class, row.descriptor().getSchemaDescriptor());
                addFieldsOfBytes(method.getMethodDescriptor().getOutputType(), new HashSet<>(), fields);
            }
        }
        fields.removeIf(name -> name.endsWith("_id"));
        // A plan returns the caller's own request, and the response of a call that is offered by name itself.
        var ofRequests = new TreeSet<>(Set.of("Any.value"));
        addFieldsOfBytes(Change.getDescriptor(), new HashSet<>(), ofRequests);
        fields.removeAll(ofRequests);
        assertEquals(Set.of("QueuePartition.progress", "RefusedReceipt.receipt", "WriteResponse.ticket"), fields);
    }

    @Test
    @SuppressWarnings("NullAway") // The refusal comes before the call, which would need the two.
    void theProgressOfAQueueIsNotOfferedByName() {
        var export = JsonParser.parseString("{\"queue\":\"mail\",\"export\":true}");
        var refusal = assertThrows(
                HttpRefusal.class, () -> new RpcCalls(true).call(null, null, "QueueService/DescribeQueue", export));
        assertEquals("a queue is exported only over gRPC", refusal.getMessage());
    }

    private static void addFieldsOfBytes(Descriptor message, Set<Descriptor> seen, Set<String> fields) {
        for (var field : message.getFields()) {
            if (field.getType() == FieldDescriptor.Type.BYTES) {
                fields.add(message.getName() + "." + field.getName());
            } else if (field.getType() == FieldDescriptor.Type.MESSAGE && seen.add(field.getMessageType())) {
                addFieldsOfBytes(field.getMessageType(), seen, fields);
            }
        }
    }

    @Test
    void withoutMasksNothingIsLookedAt() {
        var record = ConsumedRecord.newBuilder()
                .setValue(ByteString.copyFromUtf8("{\"iban\":1}"))
                .build();
        assertSame(record, new Masks(Set.of()).of(record));
    }

    @Test
    void theDigitsOfADecimalAreAmongItsParts() {
        assertEquals(
                Set.of("value"),
                new Masks(Set.of("iban", "value")).withinDecimals().fields());
    }
}
