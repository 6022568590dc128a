package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.kafka.api.ServedApi;
import io.weirlog.server.NodeStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The table of APIs in the documentation is the one that is served.
class DocumentedApisTest {
    private static final Path PAGE = Path.of("../../docs/kafka.md");
    private static final String HEAD = "| Key | API | Versions | Needs |\n|---|---|---|---|\n";

    @Test
    void thePageHasWhatIsServed(@TempDir Path folder) throws IOException, NodeStartException {
        var page = Files.readString(PAGE);
        var begin = page.indexOf(HEAD) + HEAD.length();
        var table = page.substring(begin, page.indexOf("\n\n", begin - 1) + 1);
        try (var node = KafkaSetup.in(folder).start()) {
            var served = KafkaSide.of(node).apis().rows().stream()
                    .map(api -> "| " + api.key().id + " | " + api.key().name + " | " + versions(api) + " | "
                            + KafkaSide.of(node)
                                    .rights()
                                    .find(api.key())
                                    .orElseThrow()
                                    .text() + " |\n")
                    .collect(Collectors.joining());
            assertEquals(served, table, () -> "write this into " + PAGE + ":\n" + served);
        }
    }

    private static String versions(ServedApi<?> api) {
        return api.from() == api.to() ? Integer.toString(api.to()) : api.from() + "–" + api.to();
    }
}
