package io.weirlog.schemas.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Map;

/// Reads JSON strictly and within bounds.
final class JsonText {
    private static final int NUMBER_CHARS_MAX = 1_000;
    private static final int EXPONENT_MAX = 1_000;
    private static final int VALUES_MAX = 500_000;
    private static final int QUOTED_CHARS_MAX = 100;
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private final JsonParser parser;
    private final String subject;
    private final boolean buildsTree;
    private int values;

    private JsonText(JsonParser parser, String subject, boolean buildsTree) {
        this.parser = parser;
        this.subject = subject;
        this.buildsTree = buildsTree;
    }

    /// Returns a tree in which equal numbers, such as 1 and 1.0, are equal nodes.
    ///
    /// @param subject names the text in errors
    static JsonNode tree(String text, String subject) throws SchemaException {
        return read(text, subject, true);
    }

    /// Validates a text without the memory for a tree. Its numbers may have any exponent, since nothing computes them.
    static void check(String text, String subject) throws SchemaException {
        read(text, subject, false);
    }

    /// Removes the white space between the tokens of JSON.
    static String oneLine(String json) {
        var line = new StringBuilder(json.length());
        boolean quoted = false;
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (quoted || c > ' ') {
                line.append(c);
            }
            if (c == '\\' && i + 1 < json.length()) {
                line.append(json.charAt(++i));
            } else if (c == '"') {
                quoted = !quoted;
            }
        }
        return line.toString();
    }

    /// Returns one text for all equal values.
    static String sorted(JsonNode value) {
        var text = new StringBuilder();
        write(value, text);
        return text.toString();
    }

    /// Cuts a user's text to a length that fits a message.
    static String brief(String text) {
        return brief(text, QUOTED_CHARS_MAX);
    }

    static String brief(String text, int charsMax) {
        if (text.length() <= charsMax) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(charsMax)) ? charsMax - 1 : charsMax) + "...";
    }

    private static void write(JsonNode value, StringBuilder text) {
        String comma = "";
        if (value.isObject()) {
            text.append('{');
            for (var name :
                    value.propertyStream().map(Map.Entry::getKey).sorted().toList()) {
                write(TextNode.valueOf(name), text.append(comma));
                write(value.get(name), text.append(':'));
                comma = ",";
            }
            text.append('}');
        } else if (value.isArray()) {
            text.append('[');
            for (var item : value) {
                write(item, text.append(comma));
                comma = ",";
            }
            text.append(']');
        } else if (value.isTextual()) {
            JsonStringEncoder.getInstance().quoteAsString(value.asText(), text.append('"'));
            text.append('"');
        } else {
            text.append(value.asText());
        }
    }

    private static JsonNode read(String text, String subject, boolean buildsTree) throws SchemaException {
        try (var parser = FACTORY.createParser(text)) {
            if (parser.nextToken() == null) {
                throw new SchemaException(subject + " is not JSON: it is empty");
            }
            var tree = new JsonText(parser, subject, buildsTree).value(1);
            if (parser.nextToken() != null) {
                throw new SchemaException(subject + " is not JSON: more text follows its end");
            }
            return tree;
        } catch (JsonProcessingException e) {
            var at = e.getLocation();
            String place = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
            // Jackson goes on with advice about its own settings.
            String reason = e.getOriginalMessage().split(": enable | \\(start marker| \\(for |, from `", -1)[0];
            throw new SchemaException(subject + " is not JSON" + place + ": " + brief(reason, 200), e);
        } catch (IOException e) {
            throw new SchemaException(subject + " is not JSON", e);
        }
    }

    private JsonNode value(int depth) throws IOException, SchemaException {
        var token = parser.currentToken();
        if (buildsTree && ++values > VALUES_MAX) {
            throw new SchemaException(subject + " has too many values: the limit is " + VALUES_MAX);
        }
        if (token.isStructStart()) {
            if (depth > SchemaLimits.DEPTH_MAX) {
                throw new SchemaException(subject + " is nested too deeply: the limit is " + SchemaLimits.DEPTH_MAX);
            }
            return token == JsonToken.START_OBJECT ? object(depth) : array(depth);
        }
        if (!buildsTree || token == JsonToken.VALUE_NULL) {
            return NullNode.getInstance();
        }
        if (token.isBoolean()) {
            return BooleanNode.valueOf(token == JsonToken.VALUE_TRUE);
        }
        return token.isNumeric() ? number(parser.getText()) : TextNode.valueOf(unicode(parser.getText()));
    }

    private JsonNode object(int depth) throws IOException, SchemaException {
        var object = JsonNodeFactory.instance.objectNode();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            parser.nextToken();
            var value = value(depth + 1);
            if (buildsTree) {
                object.set(unicode(name), value);
            }
        }
        return object;
    }

    private JsonNode array(int depth) throws IOException, SchemaException {
        var array = JsonNodeFactory.instance.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            var value = value(depth + 1);
            if (buildsTree) {
                array.add(value);
            }
        }
        return array;
    }

    /// Refuses half a surrogate pair, which UTF-8 cannot store.
    private String unicode(String text) throws SchemaException {
        if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
            throw new SchemaException(subject + " has a string with half a surrogate pair");
        }
        return text;
    }

    private JsonNode number(String text) throws SchemaException {
        BigDecimal number;
        try {
            number = text.length() > NUMBER_CHARS_MAX ? null : new BigDecimal(text);
        } catch (NumberFormatException e) {
            number = null;
        }
        // The normalized text must parse again, and its exponent can make a number longer.
        if (number == null
                || (text.length() > NUMBER_CHARS_MAX - 10
                        && number.stripTrailingZeros().toString().length() > NUMBER_CHARS_MAX)
                || Math.abs((long) number.precision() - number.scale() - 1) > EXPONENT_MAX) {
            throw new SchemaException(subject + " has the number " + brief(text) + ": the limits are "
                    + NUMBER_CHARS_MAX + " characters and an exponent of " + EXPONENT_MAX);
        }
        number = number.stripTrailingZeros();
        boolean small = number.scale() <= 0 && number.precision() - number.scale() < 10;
        return small ? IntNode.valueOf(number.intValue()) : DecimalNode.valueOf(number);
    }
}
