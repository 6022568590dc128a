package io.weirlog.server.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonWriter;
import io.weirlog.server.input.Lookalikes;
import io.weirlog.server.input.MalformedInput;
import io.weirlog.server.input.MalformedInput.Place;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads one JSON text (RFC 8259) token by token. Each fault names its line and column. Text that UTF-8 cannot encode
/// is a fault too, because it would be stored as `?`.
public final class JsonInput implements AutoCloseable {
    private static final String AS_BASE64 = "give other bytes as {\"base64\": \"…\"}";
    private static final int DEPTH_MAX = 255;
    /// The callers bound the whole text. Names are not pooled, because users choose them.
    private static final JsonFactory PARSERS = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNestingDepth(DEPTH_MAX)
                    .build())
            .build();
    /// The end of a parser's message that names its own options or classes.
    private static final Pattern FOR_PROGRAMMERS =
            Pattern.compile("(?s)(: enable `| \\((not recognized|start marker|for \\w+ starting|\\d+, from)).*");

    private final String source;
    private final JsonParser parser;
    /// The token that [#peek] has announced, until a method reads it.
    private @Nullable JsonToken next;

    public JsonInput(byte[] utf8) throws MalformedInput {
        MalformedInput.requireUtf8(utf8, AS_BASE64);
        var text = new String(utf8, StandardCharsets.UTF_8);
        // RFC 8259 lets a parser ignore the mark, and files that were joined have it in later lines.
        source = text.startsWith("\ufeff") ? text.substring(1) : text;
        try {
            parser = PARSERS.createParser(source);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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

    /// Returns the next token, or `NOT_AVAILABLE` at the end of the text.
    public JsonToken peek() throws MalformedInput {
        if (next == null) {
            next = checked(() -> parser.nextToken() == null ? JsonToken.NOT_AVAILABLE : parser.currentToken());
        }
        return next;
    }

    private boolean skips(JsonToken token) throws MalformedInput {
        boolean found = peek() == token;
        next = found ? null : next;
        return found;
    }

    /// Reads the object that [#peek] has announced.
    public void object(Field field) throws MalformedInput {
        next = null;
        while (!skips(JsonToken.END_OBJECT)) {
            field.read(word());
        }
    }

    /// Reads the array that [#peek] has announced.
    public void array(Element element) throws MalformedInput {
        next = null;
        while (!skips(JsonToken.END_ARRAY)) {
            element.read();
        }
    }

    /// Returns whether the next value is null, and skips it if so.
    public boolean skipsNull() throws MalformedInput {
        return skips(JsonToken.VALUE_NULL);
    }

    /// Returns the content of a string, and any other value as JSON without blanks. Numbers keep their digits.
    public String text() throws MalformedInput {
        return peek().isStructStart() ? checked(this::structure) : word();
    }

    /// Copies token by token, because a tree would keep only the last of several fields with the same name.
    private String structure() throws IOException, MalformedInput {
        var text = new StringWriter();
        var out = new JsonWriter(text);
        int depth = 0;
        do {
            var token = peek();
            var word = word();
            depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            var _ = switch (token) {
                case START_OBJECT -> out.beginObject();
                case END_OBJECT -> out.endObject();
                case START_ARRAY -> out.beginArray();
                case END_ARRAY -> out.endArray();
                case FIELD_NAME -> out.name(word);
                case VALUE_STRING -> out.value(word);
                default -> out.jsonValue(word);
            };
        } while (depth > 0);
        return text.toString();
    }

    /// Reads the next value whole. A tree takes many times the memory of its text.
    public JsonElement tree() throws MalformedInput {
        return switch (peek()) {
            case START_OBJECT -> {
                var object = new JsonObject();
                object(name -> object.add(name, tree()));
                yield object;
            }
            case START_ARRAY -> {
                var array = new JsonArray();
                array(() -> array.add(tree()));
                yield array;
            }
            case VALUE_STRING -> new JsonPrimitive(word());
            default -> com.google.gson.JsonParser.parseString(word());
        };
    }

    public void end() throws MalformedInput {
        if (peek() != JsonToken.NOT_AVAILABLE) {
            throw fault("is not valid JSON", "more follows after its end");
        }
    }

    private String word() throws MalformedInput {
        if (peek() == JsonToken.NOT_AVAILABLE) {
            throw fault("is not valid JSON", "it is empty");
        }
        next = null;
        var text = checked(parser::getText);
        for (int at = 0; at < text.length(); at++) {
            if (Character.isSurrogate(text.charAt(at)) && !Character.isSupplementaryCodePoint(text.codePointAt(at++))) {
                throw fault("has half of a surrogate pair", AS_BASE64);
            }
        }
        return text;
    }

    /// Returns a fault at the token that was read last.
    public MalformedInput fault(String problem, String advice) {
        return placed(new MalformedInput(problem, advice));
    }

    MalformedInput placed(MalformedInput fault) {
        return fault.at(Place.after(source.substring(0, index(parser.currentTokenLocation()))));
    }

    private int index(JsonLocation location) {
        return Math.clamp(location.getCharOffset(), 0, source.length());
    }

    private <T> T checked(Step<T> step) throws MalformedInput {
        try {
            return step.take();
        } catch (JsonProcessingException e) {
            int at = index(e.getLocation() == null ? parser.currentLocation() : e.getLocation());
            char one = at < source.length() ? source.charAt(at) : ' ';
            var fault = Lookalikes.contains(one)
                    ? new MalformedInput("has " + Lookalikes.name(one), Lookalikes.remedy(one))
                    : new MalformedInput(
                            "is not valid JSON",
                            FOR_PROGRAMMERS.matcher(e.getOriginalMessage()).replaceFirst(""));
            throw fault.at(Place.after(source.substring(0, at)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Gives the parser's buffers back for the next text.
    @Override
    public void close() {
        try {
            parser.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
