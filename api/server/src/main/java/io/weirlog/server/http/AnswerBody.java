package io.weirlog.server.http;

import com.google.gson.JsonObject;
import com.google.gson.stream.JsonWriter;
import com.google.protobuf.ByteString;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/// Writes an answer that may be large. It takes memory as it grows, because JSON may be six times as long as its data.
final class AnswerBody extends OutputStream {
    private final HttpMemory.Account memory;
    private ByteString written = ByteString.EMPTY;

    @FunctionalInterface
    interface Content {
        void writeTo(Writer out) throws IOException;
    }

    /// Writes the fields of one object in an array.
    @FunctionalInterface
    interface Fields<T> {
        void write(JsonWriter out, T item) throws IOException;
    }

    private AnswerBody(HttpMemory.Account memory) {
        this.memory = memory;
    }

    /// @throws HttpMemory.Exhausted if the answer finds no room
    static HttpAnswer json(HttpMemory.Account memory, Content content) {
        var body = new AnswerBody(memory);
        var out = new BufferedWriter(new OutputStreamWriter(body, StandardCharsets.UTF_8));
        try {
            content.writeTo(out);
            out.write('\n');
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new HttpAnswer(200, RequestBody.JSON, body.written, Map.of());
    }

    /// Writes an object whose one large array never becomes a tree.
    ///
    /// @param name the field of `frame` whose value is replaced by the items
    static <T> HttpAnswer withArray(
            HttpMemory.Account memory, JsonObject frame, String name, List<T> items, Fields<T> fields) {
        return json(memory, text -> {
            var out = new JsonWriter(text).beginObject();
            for (var field : frame.entrySet()) {
                out.name(field.getKey());
                if (!field.getKey().equals(name)) {
                    out.jsonValue(field.getValue().toString());
                    continue;
                }
                out.beginArray();
                for (var item : items) {
                    fields.write(out.beginObject(), item);
                    out.endObject();
                }
                out.endArray();
            }
            out.endObject();
        });
    }

    @Override
    public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        memory.take(length);
        written = written.concat(ByteString.copyFrom(bytes, offset, length));
    }
}
