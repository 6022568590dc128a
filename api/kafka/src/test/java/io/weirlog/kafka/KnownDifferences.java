package io.weirlog.kafka;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// The table of answers that differ from Kafka's, as `docs/reference/kafka-differences.md` has it.
final class KnownDifferences {
    private static final Path PAGE = Path.of("../../docs/reference/kafka-differences.md");
    private static final String HEAD = "| API | Request | Differs in | Reason |\n|---|---|---|---|\n";
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    /// @param request the script, the values that its step names, and the edge value if there is one
    /// @param answer Kafka's error and Weirlog's, or the name of a field
    record Difference(String api, String request, String answer) {}

    /// @param requests empty if the difference does not depend on the request
    record Row(List<String> apis, List<String> requests, List<String> answers, String reason) {
        /// Whether Kafka succeeds where Weirlog answers with an error.
        boolean isRefusal() {
            return answers.stream().anyMatch(answer -> answer.startsWith("NONE/"));
        }

        boolean explains(Difference difference) {
            return apis.contains(difference.api())
                    && (requests.isEmpty() || requests.stream().anyMatch(one -> isPart(one, difference.request())))
                    && answers.contains(difference.answer());
        }

        /// `field` stands for each edge value of that field.
        private static boolean isPart(String written, String request) {
            return (" " + request + " ").contains(" " + written + (written.contains("=") ? " " : "="));
        }
    }

    private KnownDifferences() {}

    static List<Row> load() throws IOException {
        var page = Files.readString(PAGE);
        return page.substring(page.indexOf(HEAD) + HEAD.length())
                .lines()
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.split("\\|", -1))
                .map(cells -> new Row(
                        List.of(cells[1].strip().split(", ", -1)), codes(cells[2]), codes(cells[3]), cells[4].strip()))
                .toList();
    }

    private static List<String> codes(String cell) {
        return CODE.matcher(cell).results().map(code -> code.group(1)).toList();
    }
}
