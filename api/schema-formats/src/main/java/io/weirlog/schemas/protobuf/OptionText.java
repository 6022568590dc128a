package io.weirlog.schemas.protobuf;

import com.google.protobuf.TextFormat;
import io.weirlog.schemas.SchemaException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Prints the value of an option whose type is unknown. Clients print a fetched schema anew before they look it up, so
/// quotes, separators and the order of names must make no difference.
final class OptionText {
    private final String option;
    private final ArrayDeque<String> tokens;

    private OptionText(String option, List<String> tokens) {
        this.option = option;
        this.tokens = new ArrayDeque<>(tokens);
    }

    /// @param option its name, for errors
    static String canonical(String option, String value) throws SchemaException, IOException {
        // The scanner bounds the nesting.
        var text = new OptionText(
                option, new ProtoText("option o = " + value + ";").option(0).value());
        var printed = text.value();
        if (!text.tokens.isEmpty()) {
            throw text.unexpected(text.next());
        }
        return printed;
    }

    private String value() throws SchemaException, IOException {
        var token = next();
        return switch (token) {
            case "{" -> message("}");
            case "<" -> message(">");
            case "[" -> print(list());
            case "-" -> token + word(next());
            default -> ProtoText.isString(token) ? string(token) : word(token);
        };
    }

    private String message(String end) throws SchemaException, IOException {
        var members = new TreeMap<String, List<String>>();
        while (!skip(end)) {
            var values = members.computeIfAbsent(name(), _ -> new ArrayList<>());
            skip(":");
            values.addAll(skip("[") ? list() : List.of(value()));
            if (!skip(",")) {
                skip(";");
            }
        }
        return members.entrySet().stream()
                .map(member -> member.getKey() + ": " + print(member.getValue()))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    /// An extension or the type of an `Any` is named in brackets.
    private String name() throws SchemaException {
        if (!skip("[")) {
            return word(next());
        }
        var name = new StringBuilder("[");
        while (!skip("]")) {
            name.append(skip("/") ? "/" : word(next()));
        }
        return name + "]";
    }

    private List<String> list() throws SchemaException, IOException {
        var values = new ArrayList<String>();
        while (!skip("]")) {
            values.add(value());
            skip(",");
        }
        return values;
    }

    private static String print(List<String> values) {
        return values.size() == 1 ? values.getFirst() : "[" + String.join(", ", values) + "]";
    }

    private String string(String first) throws SchemaException, IOException {
        var parts = new ArrayList<>(List.of(first));
        while (!tokens.isEmpty() && ProtoText.isString(tokens.getFirst())) {
            parts.add(next());
        }
        try {
            var bytes = TextReader.bytes(parts);
            return bytes.isValidUtf8() ? Printer.quote(bytes.toStringUtf8()) : Printer.quote(bytes);
        } catch (TextFormat.InvalidEscapeSequenceException _) {
            // Confluent's parser takes any escape, such as those of a regular expression.
            return String.join(" ", parts);
        }
    }

    private String word(String token) throws SchemaException {
        if (!ProtoText.isWord(token.charAt(0))) {
            throw unexpected(token);
        }
        return token;
    }

    private boolean skip(String token) {
        boolean found = token.equals(tokens.peek());
        if (found) {
            tokens.remove();
        }
        return found;
    }

    private String next() throws SchemaException {
        if (tokens.isEmpty()) {
            throw new SchemaException("the value of the option " + option + " is incomplete");
        }
        return tokens.remove();
    }

    private SchemaException unexpected(String token) {
        return new SchemaException("the value of the option " + option + " has an unexpected '" + token + "'");
    }
}
