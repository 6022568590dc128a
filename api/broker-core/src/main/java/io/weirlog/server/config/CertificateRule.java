package io.weirlog.server.config;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Maps a certificate to a user, in the syntax of Kafka's `ssl.principal.mapping.rules`:
///
/// ```
/// RULE:^CN=([^,]+),OU=apps.*$/$1/L,DEFAULT
///      pattern of the subject /user/ L: in lower case, U: in upper case
/// ```
/// `DEFAULT` makes the whole subject (RFC 2253) the user's name.
///
/// @param subject the pattern that the whole subject must match; RE2 bounds the matching time
/// @param user the template of the user's name, with `$1` for the pattern's first group
/// @param letters `L`, `U`, or nothing
public record CertificateRule(Pattern subject, String user, String letters) {
    private static final java.util.regex.Pattern RULE = java.util.regex.Pattern.compile(
            "\\G\\s*(?:(DEFAULT)|RULE:((?:\\\\.|[^\\\\/])*+)/((?:\\\\.|[^\\\\/])*+)/([LU]?))\\s*(?:,|$)");

    private static final CertificateRule DEFAULT = new CertificateRule(Pattern.compile("(?s).*"), "$0", "");

    /// @throws IllegalArgumentException if the rules are malformed
    public static List<CertificateRule> parseAll(String text) {
        var rules = new ArrayList<CertificateRule>();
        var found = RULE.matcher(text);
        int end = 0;
        while (end < text.length() && found.find()) {
            rules.add(found.group(1) != null ? DEFAULT : rule(found));
            end = found.end();
        }
        if (end != text.length() || rules.isEmpty()) {
            throw new IllegalArgumentException("malformed");
        }
        return rules;
    }

    private static CertificateRule rule(java.util.regex.Matcher found) {
        try {
            var rule = new CertificateRule(Pattern.compile(found.group(2)), found.group(3), found.group(4));
            rule.named(rule.subject.matcher("")); // Refuses groups that the pattern does not have.
            return rule;
        } catch (PatternSyntaxException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /// Returns the user's name, or empty if the subject does not match.
    public Optional<String> apply(String certificateSubject) {
        var match = subject.matcher(certificateSubject);
        return match.matches() ? Optional.of(named(match)) : Optional.empty();
    }

    private String named(Matcher match) {
        var name = new StringBuilder();
        for (int i = 0; i < user.length(); i++) {
            char c = user.charAt(i);
            if (c == '\\' && i + 1 < user.length()) {
                name.append(user.charAt(++i));
            } else if (c == '$' && i + 1 < user.length() && Character.isDigit(user.charAt(i + 1))) {
                name.append(group(match, user.charAt(++i) - '0'));
            } else {
                name.append(c);
            }
        }
        return switch (letters) {
            case "L" -> name.toString().toLowerCase(Locale.ROOT);
            case "U" -> name.toString().toUpperCase(Locale.ROOT);
            default -> name.toString();
        };
    }

    private static String group(Matcher match, int number) {
        if (number > match.groupCount()) {
            throw new IndexOutOfBoundsException("the pattern has no group " + number);
        }
        var text = match.matches() ? match.group(number) : "";
        return text == null ? "" : text;
    }
}
