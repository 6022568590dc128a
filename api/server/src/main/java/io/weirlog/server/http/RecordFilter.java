package io.weirlog.server.http;

import io.weirlog.common.SafeText;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The texts that a record must contain to be found. A header counts as `name: value`.
record RecordFilter(
        Optional<Predicate<String>> key, Optional<Predicate<String>> value, Optional<Predicate<String>> header) {
    private static final String PUNCTUATION = "{}[]:,";
    /// JSON within a JSON string has two backslashes.
    private static final Pattern ESCAPE = Pattern.compile("\\\\{1,2}(?:u(\\p{XDigit}{4})|/)");

    static RecordFilter of(Query query) throws HttpRefusal {
        var loose = switch (query.text("match").orElse("exact")) {
            case "exact" -> false;
            case "loose" -> true;
            default ->
                throw HttpRefusal.of("'match' must be exact or loose, not "
                        + SafeText.quoted(query.text("match").orElseThrow()));
        };
        return new RecordFilter(
                condition(query, "key", loose), condition(query, "value", loose), condition(query, "header", loose));
    }

    private static Optional<Predicate<String>> condition(Query query, String name, boolean loose) {
        return query.text(name)
                .filter(part -> !part.isEmpty())
                .map(part -> loose ? loosely(part) : text -> text.contains(part));
    }

    /// Ignores case, and the layout and escapes of JSON. Upper case is used because a Greek sigma has two lower cases.
    private static Predicate<String> loosely(String part) {
        var upper = part.toUpperCase(Locale.ROOT);
        var compact = compact(upper.strip());
        var mayBeJson = part.chars().anyMatch(RecordFilter::isPunctuation);
        Predicate<String> found = text -> {
            var searched = text.toUpperCase(Locale.ROOT);
            return searched.contains(upper) || (mayBeJson && compact(searched).contains(compact));
        };
        return found.or(text -> text.indexOf('\\') >= 0 && found.test(unescaped(text)));
    }

    private static String unescaped(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(escape -> escape.group(1) == null
                        ? "/"
                        : Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
    }

    /// Removes the white space around JSON's punctuation.
    private static String compact(String text) {
        var compact = new StringBuilder(text.length());
        int solidEnd = 0;
        var afterPunctuation = false;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (!Character.isWhitespace(next)) {
                afterPunctuation = isPunctuation(next);
                if (afterPunctuation) {
                    compact.setLength(solidEnd);
                }
                solidEnd = compact.append(next).length();
            } else if (!afterPunctuation) {
                compact.append(next);
            }
        }
        return compact.toString();
    }

    private static boolean isPunctuation(int character) {
        return PUNCTUATION.indexOf(character) >= 0;
    }

    boolean takes(ShownRecord shown) {
        return (key.isEmpty() || shown.keyMatches(key.get()))
                && (value.isEmpty() || shown.valueMatches(value.get()))
                && (header.isEmpty()
                        || shown.record().getHeadersList().stream()
                                .map(one -> one.getKey() + ": " + one.getValue().toStringUtf8())
                                .anyMatch(header.get()));
    }

    boolean takesAll() {
        return key.isEmpty() && value.isEmpty() && header.isEmpty();
    }
}
