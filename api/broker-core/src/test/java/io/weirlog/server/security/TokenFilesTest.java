package io.weirlog.server.security;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.NodeStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenFilesTest {
    private static final String FIRST = "1".repeat(32);
    private static final String SECOND = "2".repeat(32);
    private static final String THIRD = "3".repeat(32);

    @TempDir
    private Path folder;

    private Optional<Path> write(String file, String token) throws IOException {
        return Optional.of(Files.writeString(folder.resolve(file), token + "\n"));
    }

    private static boolean isAdmin(TokenFiles tokens, String token) {
        return tokens.admin().orElseThrow().get().isEqualTo(BrokerAuthenticator.hash(token));
    }

    @Test
    void aNewTokenEndsTheFormerAndAnUnusableFileDoesNot() throws Exception {
        try (var tokens = TokenFiles.open(write("admin", FIRST), write("metrics", SECOND))) {
            write("metrics", THIRD);
            write("admin", "short");
            tokens.reload();
            assertTrue(tokens.isMetricsToken(THIRD));
            assertFalse(tokens.isMetricsToken(SECOND));
            assertTrue(isAdmin(tokens, FIRST));

            Files.delete(folder.resolve("metrics"));
            write("admin", THIRD);
            tokens.reload();
            assertTrue(tokens.isMetricsToken(THIRD));
            assertTrue(isAdmin(tokens, FIRST), "the metrics token never becomes the super user's");
        }
    }

    @Test
    void aTokenEndsIfItsFileStaysMissingOrEmpty() throws Exception {
        try (var tokens = TokenFiles.open(write("admin", FIRST), write("metrics", SECOND))) {
            Files.delete(folder.resolve("admin"));
            write("metrics", "");
            for (int i = 0; i <= TokenFiles.RELOADS_ABSENT_MAX; i++) {
                tokens.reload();
            }
            assertFalse(isAdmin(tokens, FIRST) || tokens.isMetricsToken(SECOND));

            write("admin", THIRD);
            tokens.reload();
            assertTrue(isAdmin(tokens, THIRD));
        }
    }

    @Test
    void oneNewTokenInBothFilesReplacesNeither() throws Exception {
        try (var tokens = TokenFiles.open(write("admin", FIRST), write("metrics", SECOND))) {
            synchronized (tokens) { // The timer must not see one file changed before the other.
                write("admin", THIRD);
                write("metrics", THIRD);
                tokens.reload();
            }
            assertTrue(isAdmin(tokens, FIRST), "the token that Prometheus gets is no super user's");
            assertTrue(tokens.isMetricsToken(SECOND));
        }
    }

    @Test
    void tokensThatWereMixedUpCanBeSwapped() throws Exception {
        try (var tokens = TokenFiles.open(write("admin", FIRST), write("metrics", SECOND))) {
            write("admin", SECOND);
            write("metrics", FIRST);
            tokens.reload();
            assertTrue(isAdmin(tokens, SECOND), "a running node takes what a starting one would");
            assertTrue(tokens.isMetricsToken(FIRST));
        }
    }

    @Test
    void onlyTheMetricsTokenMayArriveAfterTheStart() throws Exception {
        var late = Optional.of(folder.resolve("late"));
        assertThrows(NodeStartException.class, () -> TokenFiles.open(late, Optional.empty()));
        try (var tokens = TokenFiles.open(write("admin", FIRST), late)) {
            tokens.reload();
            assertFalse(tokens.isMetricsToken(""));
            assertFalse(tokens.isMetricsToken(SECOND));
            write("late", SECOND);
            tokens.reload();
            assertTrue(tokens.isMetricsToken(SECOND));
        }
    }

    @Test
    void aNodeDoesNotStartWithOneTokenForBoth() {
        var refused = assertThrows(
                NodeStartException.class, () -> TokenFiles.open(write("admin", FIRST), write("metrics", FIRST)));
        assertTrue(String.valueOf(refused.getMessage()).endsWith("(auth.admin.token.file): give each its own"));
    }
}
