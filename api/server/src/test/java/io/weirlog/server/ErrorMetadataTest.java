package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Clients read the metadata of errors by the names that `common.proto` gives. They are compared with those that
/// the sources put into problems: directly, or by a method of the same file that is given the reason.
class ErrorMetadataTest {
    private static final Path CONTRACT = Path.of("../../proto/src/main/proto/weirlog/v1/common.proto");

    /// The contract says of these once that others may carry them too.
    private static final Set<String> GENERAL = Set.of("topic", "group_id", "queue", "transactional_id");

    private static final Pattern DOCUMENTED =
            Pattern.compile("((?:^ *//.*\\n)*)^ *ERROR_REASON_([A-Z_]+) = \\d+;", Pattern.MULTILINE);
    private static final Pattern REASON = Pattern.compile("ErrorReason\\.ERROR_REASON_([A-Z_]+)");
    private static final Pattern KEY = Pattern.compile("[(,]\\s*\"([a-z_]+)\",");

    private static Map<String, Set<String>> documented() throws IOException {
        var documented = new TreeMap<String, Set<String>>();
        DOCUMENTED.matcher(Files.readString(CONTRACT)).results().forEach(reason -> {
            var comment = reason.group(1).replaceAll("\\n? *// ?", " ").replaceAll("; of [a-z ]+:", ",");
            var names = new TreeSet<String>();
            Pattern.compile("metadata(?:,[a-z ]+)?: ([a-z_, ]+)")
                    .matcher(comment)
                    .results()
                    .forEach(match -> names.addAll(List.of(match.group(1).trim().split(", *", -1))));
            documented.put(reason.group(2), names);
        });
        return documented;
    }

    private static Map<String, Set<String>> sent() throws IOException {
        var sent = new TreeMap<String, Set<String>>();
        for (var module : List.of("broker-core", "coordinator-runtime", "operations", "server")) {
            try (var sources = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (var source : sources.filter(file -> file.toString().endsWith(".java"))
                        .toList()) {
                    // Coordinators are written for any subject. That of groups is the one that the contract names.
                    var text = Files.readString(source).replace("idKey,", "\"group_id\",");
                    REASON.matcher(text).results().forEach(match -> {
                        var keys = keys(text.substring(match.end(), callEnd(text, match.end())));
                        if (keys.isEmpty()) {
                            keys = keys(body(text, caller(text, match.start())));
                        }
                        sent.computeIfAbsent(match.group(1), _ -> new TreeSet<>())
                                .addAll(keys);
                    });
                }
            }
        }
        return sent;
    }

    private static Set<String> keys(String code) {
        var names = new TreeSet<String>();
        int map = code.indexOf("Map.of(");
        if (map >= 0) {
            KEY.matcher(code.substring(map, callEnd(code, map + "Map.of(".length())) + ",")
                    .results()
                    .forEach(match -> names.add(match.group(1)));
        }
        return names;
    }

    /// Where the parenthesis closes that is open at `from`.
    private static int callEnd(String text, int from) {
        int depth = 0;
        boolean quoted = false;
        for (int at = from; at < text.length(); at++) {
            char c = text.charAt(at);
            if (quoted) {
                at += c == '\\' ? 1 : 0;
                quoted = c != '"';
            } else if (c == '"') {
                quoted = true;
            } else if (c == '(') {
                depth++;
            } else if ((c == ')' && --depth < 0) || c == ';') {
                return at;
            }
        }
        return text.length();
    }

    /// The name of the method whose arguments begin before `at` on the same statement.
    private static String caller(String text, int at) {
        var call =
                Pattern.compile("(\\w+)\\(\\s*(?:[\\w.]+,\\s*)*$").matcher(text.substring(Math.max(0, at - 200), at));
        return call.find() ? call.group(1) : "";
    }

    /// What a method of this file does that is given a reason.
    private static String body(String text, String method) {
        var found = Pattern.compile(
                        "Problem " + Pattern.quote(method) + "\\([^)]*ErrorReason reason[^{]*\\{(.*?)\\n    }",
                        Pattern.DOTALL)
                .matcher(text);
        return !method.isEmpty() && found.find() ? found.group(1) : "";
    }

    @Test
    void errorsCarryWhatTheContractNames() throws IOException {
        var documented = documented();
        var sent = sent();
        assertTrue(documented.size() > 50, documented::toString);
        documented.forEach((reason, names) -> {
            var keys = new TreeSet<>(sent.getOrDefault(reason, Set.of()));
            assertTrue(keys.containsAll(names), () -> reason + " is said to carry " + names + ", and carries " + keys);
            keys.removeAll(GENERAL);
            keys.removeAll(names);
            assertEquals(Set.of(), keys, () -> reason + " carries what the contract does not name");
        });
    }
}
