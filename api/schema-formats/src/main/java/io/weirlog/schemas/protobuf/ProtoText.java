package io.weirlog.schemas.protobuf;

import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The text of a schema, prepared for Wire's parser.
///
/// Wire recurses without a bound, and it loses details of options, such as whether an escape is a byte or a character.
/// So this pass checks the limits, removes comments, and replaces each option by `o=N`, an index into [#option].
/// Wire knows no editions, so it gets them as proto3, and this class keeps what that syntax lacks.
final class ProtoText {
    /// The length of a full name. Descriptors repeat it for each member.
    static final int NAME_CHARS_MAX = 512;

    /// The name of the option that carries `export` or `local`. No text can have it, because of its space.
    static final String VISIBILITY = "symbol visibility";

    /// Wire compares each top-level type with all earlier ones.
    private static final int BLOCKS_MAX = 10_000;

    private static final Pattern CONFLUENT_OPTION = Pattern.compile("\\(\\.?confluent\\.\\w+_meta\\)");
    private static final Pattern OCTAL_OR_HEX = Pattern.compile("-?0([0-7]{1,11}|[xX][0-9a-fA-F]{1,8})");
    private static final Pattern OPTION_IMPORT = Pattern.compile("\\s+option\\b");
    private static final Pattern TYPE = Pattern.compile("\\s+(?:message|enum)\\s+\\w");

    private final String text;
    private final StringBuilder plain = new StringBuilder();
    private final List<Option> options = new ArrayList<>();
    private final List<String> optionImports = new ArrayList<>();
    private int position;
    private int depth;
    private int blocks;
    private boolean proto3;
    private Optional<String> edition = Optional.empty();
    /// The keyword before the type whose block opens next.
    private Optional<String> visibility = Optional.empty();

    /// @param name such as `(a.b).c`
    /// @param value tokens of Protobuf's text format
    record Option(String name, List<String> value) {}

    ProtoText(String text) throws SchemaException {
        this.text = text.startsWith("\uFEFF") ? text.substring(1) : text;
        var previous = ";";
        var statement = "";
        for (var token = next(); !token.isEmpty(); previous = token, token = next()) {
            boolean first = previous.equals(";") || previous.equals("{") || previous.equals("}");
            statement = first ? token : statement;
            if (first && depth == 0 && token.equals("edition")) {
                expect("=");
                var name = stringAndEnd();
                edition = Optional.of(name.substring(1, name.length() - 1));
                plain.append("syntax=\"proto3\";");
                token = ";";
            } else if (edition.isPresent() && first && token.equals("import") && isAhead(OPTION_IMPORT)) {
                expect("option");
                optionImports.add(stringAndEnd());
                token = ";";
            } else if (edition.isPresent() && first && token.matches("export|local") && isAhead(TYPE)) {
                visibility = Optional.of(token);
            } else if (visibility.isPresent() && token.equals("{")) {
                plain.append("{option o=").append(options.size()).append(';');
                options.add(new Option(VISIBILITY, List.of(visibility.get())));
                visibility = Optional.empty();
            } else if (edition.isPresent() && isReservedName(statement, previous, token)) {
                plain.append('"').append(token).append('"');
            } else if (first && token.equals("option")) {
                plain.append("option ");
                token = liftOption(";");
            } else if (token.equals("[")) {
                plain.append('[');
                do {
                    token = liftOption("]");
                } while (token.equals(","));
            } else if (token.equals("max") && previous.equals("to") && statement.equals("reserved")) {
                plain.append(Integer.MAX_VALUE);
            } else {
                proto3 |= depth == 0 && statement.equals("syntax") && token.contains("proto3");
                plain.append(
                        OCTAL_OR_HEX.matcher(token).matches()
                                ? Long.decode(token).toString()
                                : token);
            }
        }
    }

    private static boolean isReservedName(String statement, String previous, String token) {
        return statement.equals("reserved") && previous.matches("reserved|,") && FileRules.isIdentifier(token);
    }

    private boolean isAhead(Pattern pattern) {
        return pattern.matcher(text).region(position, text.length()).lookingAt();
    }

    private void expect(String token) throws SchemaException {
        if (!next().equals(token)) {
            throw error("expected '" + token + "'");
        }
    }

    /// Reads the rest of a statement, and returns its string with the quotes.
    private String stringAndEnd() throws SchemaException {
        var string = next();
        if (!isString(string)) {
            throw error("expected a string, but found '" + string + "'");
        }
        expect(";");
        return string;
    }

    Optional<String> edition() {
        return edition;
    }

    /// Returns the strings after `import option`, with their quotes.
    List<String> optionImports() {
        return optionImports;
    }

    String plain() {
        return plain.toString();
    }

    boolean isProto3() {
        return proto3;
    }

    boolean usesConfluentOptions() {
        return options.stream()
                .anyMatch(option -> CONFLUENT_OPTION.matcher(option.name()).lookingAt());
    }

    Option option(int index) {
        return options.get(index);
    }

    /// Returns the token that ends the option: `end`, or a comma within brackets.
    private String liftOption(String end) throws SchemaException {
        int outer = end.equals("]") ? depth - 1 : depth;
        int level = depth;
        var name = new StringBuilder();
        for (var token = next(); !token.equals("="); token = next()) {
            name.append(token);
            if (token.isEmpty() || token.equals(end) || name.length() > NAME_CHARS_MAX) {
                throw error("an option needs a name of at most " + NAME_CHARS_MAX + " characters, and a value");
            }
        }
        var value = new ArrayList<String>();
        var token = next();
        while (!(token.equals(end) && depth == outer) && !(token.equals(",") && depth == level)) {
            if (token.isEmpty() || depth < level) {
                throw error("expected '" + end + "' after the option " + name);
            }
            value.add(token);
            token = next();
        }
        if (value.isEmpty() || !isOneValue(value)) {
            throw error("the option " + name + " needs one value");
        }
        plain.append("o=").append(options.size()).append(token);
        options.add(new Option(name.toString(), value));
        return token;
    }

    private static boolean isOneValue(List<String> value) {
        return value.size() == 1
                || (value.size() == 2 && value.getFirst().equals("-"))
                || (value.getFirst().equals("{") && value.getLast().equals("}"))
                || (value.getFirst().equals("[") && value.getLast().equals("]"))
                || value.stream().allMatch(ProtoText::isString);
    }

    static boolean isString(String token) {
        return token.startsWith("\"") || token.startsWith("'");
    }

    /// Returns the next token, which is empty at the end.
    private String next() throws SchemaException {
        skipSpace();
        if (position == text.length()) {
            return "";
        }
        int start = position;
        char first = text.charAt(position++);
        if (first == '"' || first == '\'') {
            skipString(first);
        } else if (isWord(first)) {
            while (position < text.length() && isWord(text.charAt(position))) {
                position++;
            }
            if (position - start > NAME_CHARS_MAX + 1) {
                throw error("a name is too long: the limit is " + NAME_CHARS_MAX + " characters");
            }
        } else if ("{[<(".indexOf(first) >= 0) {
            if (++depth > SchemaLimits.DEPTH_MAX) {
                throw error("the schema is nested too deeply: the limit is " + SchemaLimits.DEPTH_MAX + " levels");
            }
            if ((first == '{' || first == '<') && ++blocks > BLOCKS_MAX) {
                throw error("the schema has too many blocks and maps: the limit is " + BLOCKS_MAX);
            }
        } else if ("}]>)".indexOf(first) >= 0 && --depth < 0) {
            throw error("unexpected '" + first + "'");
        }
        return text.substring(start, position);
    }

    private void skipString(char quote) throws SchemaException {
        while (position < text.length() && text.charAt(position) != '\n') {
            char c = text.charAt(position++);
            if (c == quote) {
                return;
            }
            position += c == '\\' ? 1 : 0;
        }
        throw error("a string is not closed");
    }

    /// Keeps line breaks, so that Wire's errors name the author's lines.
    private void skipSpace() throws SchemaException {
        while (position < text.length()) {
            int end = position + 1;
            if (text.startsWith("//", position)) {
                int lineEnd = text.indexOf('\n', position);
                end = lineEnd < 0 ? text.length() : lineEnd;
            } else if (text.startsWith("/*", position)) {
                end = text.indexOf("*/", position + 2) + 2;
                if (end < 2) {
                    throw error("a comment is not closed");
                }
            } else if (!Character.isWhitespace(text.charAt(position))) {
                return;
            }
            for (; position < end; position++) {
                plain.append(text.charAt(position) == '\n' ? '\n' : ' ');
            }
        }
    }

    static boolean isWord(char c) {
        return (c < 128 && Character.isLetterOrDigit(c)) || "_.+-".indexOf(c) >= 0;
    }

    private SchemaException error(String problem) {
        long breaks = text.chars().limit(position).filter(c -> c == '\n').count();
        return new SchemaException("line " + (breaks + 1) + ": " + problem);
    }
}
