package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.auth.LoginSession;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The table of APIs in the documentation is the one that is served, and that of differences justifies its refusals.
class DocumentedApisTest {
    private static final Path PAGE = Path.of("../../docs/reference/kafka-differences.md");
    private static final String HEAD = "| Key | API | Versions | Needs |\n|---|---|---|---|\n";

    @RegisterExtension
    static final Shared<TestNode> SHARED = KafkaSetup.sharedNode();

    @Test
    void thePageHasWhatIsServed() throws IOException {
        var page = Files.readString(PAGE);
        var begin = page.indexOf(HEAD) + HEAD.length();
        var table = page.substring(begin, page.indexOf("\n\n", begin - 1) + 1);
        var served = KafkaSide.of(SHARED.get()).apis().all().stream()
                .map(api -> "| " + api.key().id + " | " + api.key().name + " | " + versions(api) + " | "
                        + permissions(api) + " |\n")
                .collect(Collectors.joining());
        assertEquals(served, table, () -> "write this into " + PAGE + ":\n" + served);
    }

    @Test
    void aRequestThatKafkaAcceptsIsRefusedOnlyToProtectDataRightsOrMemory() throws IOException {
        var unjustified = KnownDifferences.load().stream()
                .filter(row -> row.isRefusal() && !row.reason().matches(".*protects (data|rights|memory).*"))
                .toList();
        assertEquals(List.of(), unjustified);
    }

    private static String permissions(ApiHandler<?, ?> api) {
        if (api.permissions().isEmpty()) {
            return LoginSession.BEFORE_LOGIN.contains(api.key()) ? "nothing" : "a login";
        }
        return api.permissions().stream()
                .map(one -> one.operation() + " "
                        + one.type().name().toLowerCase(Locale.ROOT).replace('_', ' '))
                .collect(Collectors.joining(", "));
    }

    private static String versions(ApiHandler<?, ?> api) {
        return api.minVersion() == api.maxVersion()
                ? Integer.toString(api.maxVersion())
                : api.minVersion() + "–" + api.maxVersion();
    }
}
