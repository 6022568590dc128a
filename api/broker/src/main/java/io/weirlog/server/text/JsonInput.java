package io.weirlog.server.text;

import com.google.common.base.Ascii;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads one JSON text (RFC 8259) token by token. Each fault names its line and column. Text that UTF-8 cannot encode
/// is a fault too, because it would be stored as `?`.
public final class JsonInput {

    private static final String AS_BASE64 = "give other bytes as {\"base64\": \"…\"}";
    /// Gson reveals its position only in this form.
    private static final Pattern PLACE = Pattern.compile(" at line (\\d+) column (\\d+) path ");

    private final String source;
    private final JsonReader reader;
    private final @Nullable LooseText loose;
    private boolean isStored = true;

    private JsonInput(String text, boolean isLoose) {
        source = text;
        loose = isLoose ? new LooseText(text) : null;
        reader = new JsonReader(loose == null ? new StringReader(text) : loose);
        reader.setStrictness(isLoose ? Strictness.LENIENT : Strictness.STRICT);
    }

    public static JsonInput of(byte[] utf8) throws MalformedInput {
        return new JsonInput(decoded(utf8), false);
    }

    /// Also reads single quotes, bare words and comments, unless that changes data: see [LooseText].
    public static JsonInput loose(byte[] utf8) throws MalformedInput {
        return new JsonInput(decoded(utf8), true);
    }

    private static String decoded(byte[] utf8) throws MalformedInput {
        MalformedInput.requireUtf8(utf8, AS_BASE64);
        return new String(utf8, StandardCharsets.UTF_8);
    }

    @FunctionalInterface
    private interface Step<T> {
        T take() throws IOException, MalformedInput;
    }

    /// Reads the value of a field.
    @FunctionalInterface
    public interface Field {
        void read(String name) throws MalformedInput;
    }

    /// Reads an element of an array.
    @FunctionalInterface
    public interface Element {
        void read() throws MalformedInput;
    }

    public JsonToken peek() throws MalformedInput {
        return checked(reader::peek);
    }

    /// Reads the object that [#peek] has announced.
    public void object(Field field) throws MalformedInput {
        var _ = checked(() -> {
            reader.beginObject();
            while (reader.hasNext()) {
                field.read(word(reader.nextName()));
            }
            reader.endObject();
            return this;
        });
    }

    /// Reads the array that [#peek] has announced.
    public void array(Element element) throws MalformedInput {
        var _ = checked(() -> {
            reader.beginArray();
            while (reader.hasNext()) {
                element.read();
            }
            reader.endArray();
            return this;
        });
    }

    /// Returns whether the next value is null, and skips it if so.
    public boolean skipsNull() throws MalformedInput {
        return peek() == JsonToken.NULL
                && checked(() -> {
                    reader.nextNull();
                    if (loose != null) {
                        loose.checkNull();
                    }
                    return true;
                });
    }

    /// Returns the content of a string, and any other value as JSON without blanks. Numbers keep their digits.
    public String text() throws MalformedInput {
        return checked(() -> {
            if (reader.peek() == JsonToken.STRING) {
                return string(false);
            }
            var text = new StringWriter();
            copy(new JsonWriter(text));
            return text.toString();
        });
    }

    /// Works like [#text] for a value that is ignored or parsed further. An invisible character does no harm there.
    public String unstoredText() throws MalformedInput {
        isStored = false;
        try {
            return text();
        } finally {
            isStored = true;
        }
    }

    /// Copies token by token, because a tree would keep only the last of several fields with the same name.
    private void copy(JsonWriter out) throws IOException, MalformedInput {
        switch (reader.peek()) {
            case BEGIN_OBJECT -> {
                out.beginObject();
                object(name -> copyInto(checked(() -> out.name(name))));
                out.endObject();
            }
            case BEGIN_ARRAY -> {
                out.beginArray();
                array(() -> copyInto(out));
                out.endArray();
            }
            case STRING -> out.value(string(true));
            case NUMBER -> out.jsonValue(reader.nextString());
            case BOOLEAN -> out.value(reader.nextBoolean());
            default -> {
                if (!skipsNull()) {
                    throw new EOFException();
                }
                out.nullValue();
            }
        }
    }

    private void copyInto(JsonWriter out) throws MalformedInput {
        var _ = checked(() -> {
            copy(out);
            return out;
        });
    }

    /// Reads the next value whole. A tree takes many times the memory of its text.
    public JsonElement tree() throws MalformedInput {
        return switch (peek()) {
            case BEGIN_OBJECT -> {
                var object = new JsonObject();
                object(name -> object.add(name, tree()));
                yield object;
            }
            case BEGIN_ARRAY -> {
                var array = new JsonArray();
                array(() -> array.add(tree()));
                yield array;
            }
            case STRING -> new JsonPrimitive(text());
            default -> JsonParser.parseString(text());
        };
    }

    public void end() throws MalformedInput {
        if (peek() != JsonToken.END_DOCUMENT) {
            throw placed(MalformedInput.notJson("more follows after its end"));
        }
    }

    private String string(boolean nested) throws IOException, MalformedInput {
        var text = word(reader.nextString());
        if (loose != null) {
            loose.checkString(text, nested);
        }
        return text;
    }

    private String word(String text) throws MalformedInput {
        if (loose != null && isStored) {
            loose.checkEnds(text);
        }
        for (int at = 0; at < text.length(); at++) {
            if (Character.isSurrogate(text.charAt(at)) && !Character.isSupplementaryCodePoint(text.codePointAt(at++))) {
                throw fault("has half of a surrogate pair", AS_BASE64);
            }
        }
        return text;
    }

    /// Returns a fault at the last character that was read.
    public MalformedInput fault(String problem, String advice) {
        return placed(new MalformedInput(problem, advice));
    }

    MalformedInput placed(MalformedInput fault) {
        return place(1).map(fault::at).orElse(fault);
    }

    private Optional<MalformedInput.Place> place(int columnsBack) {
        var place = PLACE.matcher(reader.toString());
        return place.find()
                ? Optional.of(new MalformedInput.Place(
                        Integer.parseInt(place.group(1)), Math.max(1, Integer.parseInt(place.group(2)) - columnsBack)))
                : Optional.empty();
    }

    private <T> T checked(Step<T> step) throws MalformedInput {
        try {
            return step.take();
        } catch (IOException e) {
            var general = MalformedInput.notJson(cause(e));
            throw place(0).map(stop -> JsonFlaws.upTo(source, stop).orElse(general.at(stop)))
                    .orElse(general);
        }
    }

    private static String cause(IOException failure) {
        if (failure instanceof EOFException) {
            return "it ends too early";
        }
        var message = PLACE.split(String.valueOf(failure.getMessage()), 2)[0];
        // Gson's advice is for programmers.
        return message.startsWith("Use JsonReader")
                ? "it must be one value, with names and texts in double quotes"
                : Ascii.toLowerCase(message.replace(" in strict mode", ""));
    }
}
