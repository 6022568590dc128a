package io.weirlog.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// What the pages for operators say of keys and their defaults: `some.key` (its default).
class OperationsPageTest {
    private static final Pattern KEY_WITH_DEFAULT = Pattern.compile("`([a-z.]+)` \\((\\d[\\d,]*(?: [KMG]iB)?)");

    @Test
    void theDefaultsThatItNamesAreTheirs() throws IOException {
        var keys = ConfigKeys.ALL.stream().collect(Collectors.toMap(ConfigKey::name, Function.identity()));
        var wrong = new ArrayList<String>();
        var found = KEY_WITH_DEFAULT
                .matcher(pages().replaceAll("\\s+", " "))
                .results()
                .toList();
        for (var each : found) {
            var key = keys.get(each.group(1));
            var written = each.group(2).replaceAll("[ ,]", "");
            if (key == null || !key.defaultText().orElse("").equals(written)) {
                wrong.add(each.group() + ": " + (key == null ? "no such key" : key.defaultText()));
            }
        }
        assertEquals(List.of(), wrong);
        assertTrue(found.size() >= 8, () -> "only " + found.size() + " were found");
    }

    private static String pages() throws IOException {
        var text = new StringBuilder();
        for (var page : List.of(
                "guides/install.md",
                "guides/monitoring.md",
                "guides/scaling.md",
                "reference/limits.md",
                "guides/topics.md")) {
            text.append(Files.readString(Path.of("../../docs", page)));
        }
        return text.toString();
    }
}
