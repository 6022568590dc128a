package io.weirlog.cli.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Reads a file of shell assignments, such as `admin.env`, without executing it.
///
/// Quotes, backslashes and comments work as in `sh`. Everything that a shell would expand or run is refused, so a file
/// never means one thing here and another when it is sourced. Errors quote no values, because these may be secrets.
final class ConnectionFile {
    /// The variables that together describe a connection.
    static final List<String> VARIABLES = List.of(
            "WEIRLOG_BOOTSTRAP_SERVER",
            "WEIRLOG_TLS_CA",
            "WEIRLOG_TLS_CERTIFICATE",
            "WEIRLOG_TLS_KEY",
            "WEIRLOG_TOKEN",
            "WEIRLOG_TOKEN_FILE",
            "WEIRLOG_USER",
            "WEIRLOG_PASSWORD_FILE",
            "WEIRLOG_REHEARSAL");

    private static final int BYTES_MAX = 64 * 1024;
    /// A shell parts words only at spaces, tabs and line feeds. After any other blank, `#` begins no comment.
    private static final Pattern BETWEEN_LINES = Pattern.compile("(?:[ \\t\\n]++|#[^\\n]*+)*+");
    private static final Pattern ASSIGNMENT = Pattern.compile("(?:export[ \\t]++)?(WEIRLOG_\\w++)=");
    private static final Pattern PART = Pattern.compile(
            "'(?<single>[^']*+)'|\"(?<double>(?:[^\"\\\\$`]++|\\\\.)*+)\"|\\\\\\n"
                    + "|\\\\(?<escaped>.)|(?<plain>[^\\s'\"\\\\$`;&|<>()~]++|(?<![=:])~)",
            Pattern.DOTALL);
    private static final Pattern VALUE_END = Pattern.compile("[ \\t\\n]|\\z");
    private static final Pattern ESCAPE_IN_QUOTES = Pattern.compile("\\\\(?:([$`\"\\\\])|\\n)");

    private final String text;
    private int at;

    private ConnectionFile(String text) {
        this.text = text;
    }

    /// Returns the variables that the file sets.
    ///
    /// @throws IllegalArgumentException if it is no connection file
    static Map<String, String> read(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IllegalArgumentException("it is a folder: name a file, such as " + file.resolve("admin.env"));
        }
        try (var input = Files.newInputStream(file)) {
            var bytes = input.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new IllegalArgumentException("it is too large: name a file like admin.env");
            }
            return parse(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("it is not text in UTF-8: name a file like admin.env", e);
        }
    }

    static Map<String, String> parse(String text) {
        return new ConnectionFile(text).assignments();
    }

    private Map<String, String> assignments() {
        var variables = new HashMap<String, String>();
        for (skipBetweenLines(); at < text.length(); skipBetweenLines()) {
            var assignment = ASSIGNMENT.matcher(text).region(at, text.length());
            if (!assignment.lookingAt()) {
                throw wrong("expected export WEIRLOG_NAME='VALUE', as in admin.env");
            }
            var name = assignment.group(1);
            if (!VARIABLES.contains(name)) {
                throw wrong(name + " is none of " + String.join(", ", VARIABLES));
            }
            at = assignment.end();
            variables.put(name, value(name));
        }
        return Map.copyOf(variables);
    }

    private void skipBetweenLines() {
        var skipped = BETWEEN_LINES.matcher(text).region(at, text.length());
        at = skipped.lookingAt() ? skipped.end() : at;
    }

    private String value(String name) {
        var value = new StringBuilder();
        var part = PART.matcher(text).useTransparentBounds(true);
        for (; part.region(at, text.length()).lookingAt(); at = part.end()) {
            if (part.group("double") != null) {
                value.append(ESCAPE_IN_QUOTES.matcher(part.group("double")).replaceAll("$1"));
            }
            for (var literal : List.of("single", "escaped", "plain")) {
                value.append(part.group(literal) == null ? "" : part.group(literal));
            }
        }
        if (!VALUE_END.matcher(text).region(at, text.length()).lookingAt() || value.indexOf("\0") >= 0) {
            throw wrong("write the whole value of " + name + " between single quotes; $, ~ and commands are not"
                    + " expanded");
        }
        return value.toString();
    }

    private IllegalArgumentException wrong(String why) {
        var line = 1 + text.chars().limit(at).filter(one -> one == '\n').count();
        var cause = text.startsWith("\r", at) ? "it has a carriage return: save it with the line ends of Unix" : why;
        return new IllegalArgumentException("line " + line + ": " + cause);
    }
}
