package io.weirlog.schemas.json;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.weirlog.schemas.SchemaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Compiles the regular expressions of one schema with RE2/J, which matches in linear time. RE2/J expands counted
/// repetitions without a bound, so their size is checked first.
///
/// A pattern that RE2 lacks the syntax for, or that is too large, is *opaque*: only its text is known.
final class Patterns {
    static final int SIZE_MAX = 2_000;

    private static final int CHARS_MAX = 10_000;
    private static final int TOTAL_SIZE_MAX = 200_000;

    /// Each use of a class such as `\pL` keeps its own table of several kilobytes.
    private static final int UNICODE_CLASS_SIZE = 100;

    private static final Set<String> MALFORMED = Set.of("missing closing )", "missing closing ]", "unexpected )");
    private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d+,)?(\\d+),?\\}");
    private static final String ANY = "\\x00-\\x{10FFFF}]";

    /// RE2's own `\s` has only ASCII.
    private static final String SPACES =
            "\\t-\\r \\xA0\\x{1680}\\x{2028}\\x{2029}\\x{202F}\\x{205F}\\x{3000}\\x{FEFF}\\x{2000}-\\x{200A}";

    private static final String NO_SPACES = "\\x00-\\x08\\x0E-\\x1F!-\\x9F\\xA1-\\x{167F}\\x{1681}-\\x{1FFF}"
            + "\\x{200B}-\\x{2027}\\x{202A}-\\x{202E}\\x{2030}-\\x{205E}\\x{2060}-\\x{2FFF}\\x{3001}-\\x{FEFE}"
            + "\\x{FF00}-\\x{10FFFF}";

    private final Map<String, Optional<Pattern>> compiled = new HashMap<>();
    private long totalSize;

    static long steps(Pattern pattern, String text) {
        return 1 + (long) pattern.programSize() * text.length() / 64;
    }

    /// Returns nothing for an opaque pattern.
    Optional<Pattern> find(String text) {
        return compiled.getOrDefault(text, Optional.empty());
    }

    /// Returns nothing for an opaque pattern.
    Optional<Pattern> compile(String text) throws SchemaException {
        if (text.length() > CHARS_MAX) {
            throw new SchemaException(
                    "the pattern " + JsonText.brief(text) + " is too long: the limit is " + CHARS_MAX + " characters");
        }
        if (!compiled.containsKey(text)) {
            compiled.put(text, text.length() > SIZE_MAX ? Optional.empty() : translate(text));
        }
        return find(text);
    }

    private Optional<Pattern> translate(String text) throws SchemaException {
        var tokens = tokens(text);
        long size = tokens.map(Patterns::size).orElse(Long.MAX_VALUE);
        totalSize += size > SIZE_MAX
                ? text.length()
                : size + (long) UNICODE_CLASS_SIZE * (text.split("\\\\[pP]", -1).length - 1);
        if (totalSize > TOTAL_SIZE_MAX) {
            throw new SchemaException(
                    "the patterns are too large: the limit is " + TOTAL_SIZE_MAX + " elements in all");
        }
        try {
            return tokens.filter(_ -> size <= SIZE_MAX).map(parts -> Pattern.compile(String.join("", parts)));
        } catch (PatternSyntaxException e) {
            if (MALFORMED.contains(e.getDescription())) {
                throw new SchemaException(
                        "the pattern " + JsonText.brief(text) + " is invalid: " + e.getDescription(), e);
            }
            return Optional.empty();
        }
    }

    /// Splits an expression of ECMA-262 into characters, escapes, classes and counts in the syntax of RE2. Returns
    /// nothing if RE2 would give it another meaning.
    private static Optional<List<String>> tokens(String text) {
        var tokens = new ArrayList<String>();
        var token = new StringBuilder();
        boolean inClass = false;
        int i = 0;
        while (i < text.length()) {
            char c = text.charAt(i);
            int end = i + 1;
            if (text.startsWith("\\u", i) && i + 6 <= text.length()) {
                end = i + 6;
                String digits = text.substring(i + 2, end);
                if (!digits.chars().allMatch(HexFormat::isHexDigit)
                        || Character.isSurrogate((char) HexFormat.fromHexDigits(digits))) {
                    return Optional.empty();
                }
                token.append("\\x{").append(digits).append('}');
            } else if (text.startsWith("\\Q", i) || (!inClass && hasFlags(text, i))) {
                return Optional.empty();
            } else if (text.startsWith("\\s", i) || text.startsWith("\\S", i)) {
                end = i + 2;
                String members = text.charAt(i + 1) == 's' ? SPACES : NO_SPACES;
                token.append(inClass ? members : "[" + members + "]");
            } else if (!inClass && c == '.') {
                token.append("[^\\n\\r\\x{2028}\\x{2029}]");
            } else if (!inClass && (text.startsWith("[]", i) || text.startsWith("[^]", i))) {
                end = text.indexOf(']', i) + 1;
                token.append(end == i + 2 ? "[^" : "[").append(ANY);
            } else if (inClass && c == '[') {
                token.append("\\[");
            } else {
                if (c == '\\') {
                    end = Math.min(i + 2, text.length());
                } else if (c == '{' && !inClass) {
                    var count = REPETITION.matcher(text.substring(i));
                    end = count.lookingAt() ? i + count.end() : end;
                }
                inClass = c == '[' || (inClass && c != ']');
                token.append(text, i, end);
            }
            i = end;
            if (!inClass || i == text.length()) {
                tokens.add(token.toString());
                token.setLength(0);
            }
        }
        return Optional.of(tokens);
    }

    private static boolean hasFlags(String text, int at) {
        return text.startsWith("(?", at) && !text.startsWith("(?:", at) && !text.startsWith("(?<", at);
    }

    private static long size(List<String> tokens) {
        var groupStarts = new ArrayDeque<Long>();
        long size = 0;
        long operandStart = 0;
        for (var token : tokens) {
            var count = REPETITION.matcher(token);
            if (count.matches()) {
                var digits = Objects.requireNonNull(count.group(1));
                long times = digits.length() > 6 ? SIZE_MAX : Long.parseLong(digits);
                size += (size - operandStart) * Math.max(0, times - 1);
            } else if (token.equals("(")) {
                groupStarts.push(size);
            } else if (token.equals(")") && !groupStarts.isEmpty()) {
                operandStart = groupStarts.pop();
            } else if (!"*+?".contains(token)) {
                operandStart = size;
            }
            if (++size > SIZE_MAX) {
                break;
            }
        }
        return size;
    }
}
