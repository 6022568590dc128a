package io.weirlog.cli.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionFileTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "export WEIRLOG_TLS_CA='/it'\\''s $(a) `b` ~ #c/\"ü\"\\'\n",
                "# a comment\n\n  export\tWEIRLOG_TLS_CA=tls/ca#1~.crt # another\n",
                "export WEIRLOG_TLS_CA=\"a \\\"b\\\" \\$c \\\\ \\d 'e'\\\nf\"",
                "export WEIRLOG_TLS_CA=a\\ b\\\nc'\nd'",
                "export WEIRLOG_TLS_CA=first\nexport WEIRLOG_USER=ann WEIRLOG_TLS_CA=[::1]:1,*",
                "export WEIRLOG_TLS_CA=\n"
            })
    void meansWhatItMeansToAShell(String text) throws IOException {
        var file = Files.writeString(folder.resolve("admin.env"), text);
        var shell = new ProcessBuilder("sh", "-c", ". \"$0\"; printf %s \"$WEIRLOG_TLS_CA\"", file.toString()).start();
        assertEquals(
                new String(shell.getInputStream().readAllBytes(), UTF_8),
                ConnectionFile.read(file).get("WEIRLOG_TLS_CA"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "export WEIRLOG_TOKEN=$(cat secret)",
                "export WEIRLOG_TOKEN=\"`cat secret`\"",
                "export WEIRLOG_TOKEN_FILE=\"$HOME/secret\"",
                "export WEIRLOG_TOKEN_FILE=~/secret",
                "export WEIRLOG_TOKEN='secret",
                "export WEIRLOG_TOKEN=secret;true",
                "export WEIRLOG_TOKEN=a secret",
                "export WEIRLOG_TOKEN = secret",
                "export WEIRLOG_TOKN=secret",
                "secret="
            })
    void otherTextIsRefusedWithItsLineButWithoutItsValue(String line) {
        var why = String.valueOf(assertThrows(IllegalArgumentException.class, () -> ConnectionFile.parse("#\n" + line))
                .getMessage());
        assertTrue(why.startsWith("line 2: "), why);
        assertFalse(why.contains("secret"), why);
    }

    @Test
    void theLongestFileNeedsNoDeepStack() {
        var text = "#\n".repeat(15_000) + "WEIRLOG_USER=\"" + "\\$".repeat(15_000) + "\"\r\n";
        assertEquals(Map.of("WEIRLOG_USER", "$".repeat(15_000)), ConnectionFile.parse(text));
    }
}
