package io.weirlog.server.security;

import com.google.re2j.Pattern;

/// Determines which topic names a pattern subscription can match.
public final class TopicPatterns {
    private static final String SPECIAL = "\\.+*?()|[]{}^$";

    /// Matches a quantifier that makes the preceding character optional. Flags and empty quotations do not separate it
    /// from that character: `ab(?i)*` matches `a`.
    private static final Pattern OPTIONAL = Pattern.compile("(?:\\+|\\(\\?[a-zA-Z-]*\\)|\\\\Q\\\\E)*[*?{]");

    private TopicPatterns() {}

    /// Returns a prefix of all names that match the regular expression (RE2 syntax). It may not be the longest one.
    public static String prefix(String pattern) {
        if (pattern.indexOf('|') >= 0) {
            return "";
        }
        var prefix = new StringBuilder();
        int i = pattern.startsWith("^") ? 1 : 0;
        while (i < pattern.length()) {
            char c = pattern.charAt(i);
            if (c == '\\' && i + 1 < pattern.length() && SPECIAL.indexOf(pattern.charAt(i + 1)) >= 0) {
                c = pattern.charAt(++i);
            } else if (SPECIAL.indexOf(c) >= 0) {
                return OPTIONAL.matcher(pattern.substring(i)).lookingAt()
                        ? prefix.substring(0, Math.max(0, prefix.length() - 1))
                        : prefix.toString();
            }
            prefix.append(c);
            i++;
        }
        return prefix.toString();
    }
}
