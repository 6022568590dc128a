package io.weirlog.server.http;

import com.fasterxml.jackson.core.JsonToken;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.weirlog.server.input.MalformedInput;
import io.weirlog.server.text.JsonInput;
import io.weirlog.server.text.JsonRecordReader;
import io.weirlog.v1.RecordList;
import java.util.List;
import java.util.Locale;

/// A request's JSON body.
///
/// @param fields the body, with an empty array in place of its `records` if those were read as records
record RequestBody(JsonElement fields, RecordList records) {
    static final int BYTES_MAX = 1 << 20;
    static final String JSON = "application/json";

    private static final String RECORDS = "records";
    /// A body is copied as bytes, as text, as values and as an encoded request.
    private static final int COPIES = 6;
    /// The heap that a value takes beyond its content, in a message and the service's copy of it.
    private static final int RECORD_VALUE_BYTES = 160;
    /// A value of another body is also in two trees: protobuf's parser builds its own.
    private static final int TREE_VALUE_BYTES = 400;

    static JsonElement json(HttpCall call, HttpMemory.Account memory) throws HttpRefusal {
        return json(call, memory, List.of(JSON));
    }

    /// @param types the accepted content types, of which a web form must not be able to send any
    static JsonElement json(HttpCall call, HttpMemory.Account memory, List<String> types) throws HttpRefusal {
        return read(call, memory, types, false).fields;
    }

    static RequestBody withRecords(HttpCall call, HttpMemory.Account memory) throws HttpRefusal {
        return read(call, memory, List.of(JSON), true);
    }

    private static RequestBody read(HttpCall call, HttpMemory.Account memory, List<String> types, boolean hasRecords)
            throws HttpRefusal {
        var type = call.headers().get(HttpHeaderNames.CONTENT_TYPE);
        // This also blocks cross-site requests: browsers send this content type only after a CORS preflight.
        if (type == null || !types.contains(type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT))) {
            throw HttpRefusal.of(415, "requests come as JSON: send the header Content-Type: " + types.getFirst());
        }
        var body = call.body()
                .orElseThrow(() -> HttpRefusal.of(
                        413,
                        "a request over HTTP has at most " + BYTES_MAX + " bytes: send less at once, or use gRPC"));
        memory.take((long) COPIES * body.size() + (hasRecords ? RECORD_VALUE_BYTES : TREE_VALUE_BYTES) * values(body));
        try (var in = new JsonInput(body.toByteArray())) {
            var read = hasRecords && in.peek() == JsonToken.START_OBJECT
                    ? fieldsAndRecords(in)
                    : new RequestBody(in.tree(), RecordList.getDefaultInstance());
            in.end();
            return read;
        } catch (MalformedInput fault) {
            throw HttpRefusal.of(fault.in("the body"));
        }
    }

    /// Counts at least the values within arrays and objects: a comma or a bracket precedes each.
    private static long values(ByteString body) {
        long count = 0;
        boolean quoted = false;
        boolean escaped = false;
        for (var bytes = body.iterator(); bytes.hasNext(); ) {
            byte next = bytes.nextByte();
            quoted ^= next == '"' && !escaped;
            escaped = next == '\\' && !escaped;
            if (!quoted && (next == ',' || next == '[' || next == '{')) {
                count++;
            }
        }
        return count;
    }

    private static RequestBody fieldsAndRecords(JsonInput in) throws MalformedInput {
        var fields = new JsonObject();
        var records = RecordList.newBuilder();
        var reader = JsonRecordReader.ofRequest(in);
        in.object(name -> {
            if (name.equals(RECORDS) && fields.has(name)) {
                throw in.fault("has 'records' twice", "one of them would be lost");
            }
            if (name.equals(RECORDS) && in.peek() == JsonToken.START_ARRAY) {
                in.array(() -> records.addRecords(RecordsJson.message(reader.record())));
                fields.add(name, new JsonArray());
            } else {
                fields.add(name, in.tree());
            }
        });
        return new RequestBody(fields, records.build());
    }

    /// Returns the records of a body that must have some.
    RecordList requiredRecords() throws HttpRefusal {
        if (fields instanceof JsonObject object && object.get(RECORDS) instanceof JsonArray) {
            return records;
        }
        throw HttpRefusal.of("the request needs 'records', an array of objects");
    }
}
