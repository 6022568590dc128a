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

/// Compiles the regular expressions of one schema with RE2/J, which matches in linear time. RE2/J expands counted
/// repetitions without a bound, so their size is checked first.
final class Patterns {
    private static final int SIZE_MAX = 2_000;
    private static final int TOTAL_SIZE_MAX = 200_000;
    private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d+,)?(\\d+),?\\}");
    private static final String ANY = "\\x00-\\x{10FFFF}]";

    private final Map<String, Pattern> compiled = new HashMap<>();
    private long totalSize;

    static long steps(Pattern pattern, String text) {
        return 1 + (long) pattern.programSize() * text.length() / 64;
    }

    Map<String, Pattern> all() {
        return compiled;
    }

    Pattern compile(String text) throws SchemaException {
        var pattern = compiled.get(text);
        if (pattern != null) {
            return pattern;
        }
        if (text.length() > SIZE_MAX) {
            throw tooLarge(text);
        }
        var tokens = tokens(text);
        totalSize += size(tokens, text);
        if (totalSize > TOTAL_SIZE_MAX) {
            throw new SchemaException(
                    "the patterns are too large: the limit is " + TOTAL_SIZE_MAX + " elements in all");
        }
        try {
            pattern = Pattern.compile(String.join("", tokens));
        } catch (PatternSyntaxException e) {
            throw unsupported(text, e.getDescription());
        }
        compiled.put(text, pattern);
        return pattern;
    }

    /// Splits an expression of ECMA-262 into characters, escapes, classes and counts in the syntax of RE2.
    private static List<String> tokens(String text) throws SchemaException {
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
                if (!digits.chars().allMatch(HexFormat::isHexDigit)) {
                    throw unsupported(text, "invalid escape sequence");
                }
                token.append("\\x{").append(digits).append('}');
            } else if (text.startsWith("\\Q", i) || (!inClass && hasFlags(text, i))) {
                throw unsupported(text, "unsupported syntax");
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
        return tokens;
    }

    private static boolean hasFlags(String text, int at) {
        return text.startsWith("(?", at) && !text.startsWith("(?:", at) && !text.startsWith("(?<", at);
    }

    private static long size(List<String> tokens, String text) throws SchemaException {
        var groupStarts = new ArrayDeque<Long>();
        long size = 0;
        long operandStart = 0;
        for (var token : tokens) {
            var count = REPETITION.matcher(token);
            if (count.matches()) {
                long times = count.group(1).length() > 6 ? SIZE_MAX : Long.parseLong(count.group(1));
                size += (size - operandStart) * Math.max(0, times - 1);
            } else if (token.equals("(")) {
                groupStarts.push(size);
            } else if (token.equals(")") && !groupStarts.isEmpty()) {
                operandStart = groupStarts.pop();
            } else if (!"*+?".contains(token)) {
                operandStart = size;
            }
            if (++size > SIZE_MAX) {
                throw tooLarge(text);
            }
        }
        return size;
    }

    private static SchemaException tooLarge(String text) {
        return new SchemaException("the pattern " + JsonText.brief(text) + " is too large: the limit is " + SIZE_MAX
                + " elements, with repetitions written out");
    }

    private static SchemaException unsupported(String text, String reason) {
        return new SchemaException("the pattern " + JsonText.brief(text) + " is invalid: " + reason
                + " (lookaround, backreferences and flags are not supported)");
    }
}
