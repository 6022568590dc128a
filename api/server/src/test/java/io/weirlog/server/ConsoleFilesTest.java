package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.http.HttpPort;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// How a node serves the console's own files.
@Timeout(120)
@Tag("slow")
class ConsoleFilesTest extends TwoBrokersOverHttp {
    private static final int WIRE_BYTES_MAX = 150_000;

    @Test
    void theConsoleHoldsTheBrowserToItself() throws Exception {
        var page = get(2, "/console/");
        assertEquals(200, page.statusCode());
        assertEquals("gzip", page.headers().firstValue("Content-Encoding").orElse(""));
        assertEquals(
                "text/html; charset=utf-8",
                page.headers().firstValue("Content-Type").orElse(""));
        var policy = page.headers().firstValue("Content-Security-Policy").orElse("");
        assertTrue(policy.startsWith("default-src 'none'; script-src 'self';"), policy);
        assertFalse(policy.contains("unsafe"), policy);
        var tag = page.headers().firstValue("ETag").orElseThrow();
        assertEquals(
                304,
                send(2, "/console/", HttpRequest.newBuilder().header("If-None-Match", tag))
                        .statusCode());
        var entry = get(2, "/");
        assertEquals(302, entry.statusCode());
        assertEquals("console/", entry.headers().firstValue("Location").orElse(""));
        for (var missing : List.of("js/nothing.js", "../JsonApi.class", "%2e%2e/x.js", "js/../js/app.js", "js")) {
            assertEquals(404, get(2, "/console/" + missing).statusCode(), missing);
        }
        assertEquals(405, post(2, "/console/", "{}").statusCode());
    }

    /// Whoever opens the console again asks for one file, and not for forty.
    @Test
    void itsFilesStayInTheBrowser() throws Exception {
        var request = HttpRequest.newBuilder(URI.create(
                        "http://127.0.0.1:" + cluster.node(2).node.httpPort().orElseThrow() + "/console/"))
                .build();
        var page = client.send(request, BodyHandlers.ofInputStream());
        assertEquals("no-cache", page.headers().firstValue("Cache-Control").orElse(""));
        var html = new String(new GZIPInputStream(page.body()).readAllBytes(), StandardCharsets.UTF_8);
        var script = Pattern.compile("src=\"([0-9a-f]{16})/(js/app.js)\"").matcher(html);
        assertTrue(script.find(), html);
        assertFalse(html.contains("\"js/"), html);
        var found = get(2, "/console/" + script.group(1) + "/" + script.group(2));
        assertEquals(200, found.statusCode());
        assertTrue(found.headers().firstValue("Cache-Control").orElse("").endsWith("immutable"));
        // A page of another version, as during an upgrade.
        var older = get(2, "/console/0123456789abcdef/js/app.js");
        assertEquals(200, older.statusCode());
        assertEquals("no-cache", older.headers().firstValue("Cache-Control").orElse(""));
    }

    /// A phone's connection may be slow.
    @Test
    void allOfTheConsoleIsSmall() throws Exception {
        var folder = Path.of(HttpPort.class.getResource("console").toURI());
        var files = new ArrayList<>(List.of("lib/preact.js", "lib/uplot.js", "lib/uplot.css"));
        try (var found = Files.walk(folder)) {
            found.filter(Files::isRegularFile)
                    .forEach(file -> files.add(folder.relativize(file).toString()));
        }
        assertTrue(files.size() > 20, files::toString);
        long bytes = 0;
        for (var file : files) {
            var page = get(2, "/console/" + file);
            assertEquals(200, page.statusCode(), file);
            bytes += page.headers().firstValueAsLong("Content-Length").orElseThrow();
        }
        assertTrue(bytes < WIRE_BYTES_MAX, "the console has " + bytes + " bytes");
        // The browser asks for all of them at once, instead of finding one behind the other.
        var page = Files.readString(folder.resolve("index.html"));
        for (var file : files) {
            assertTrue(file.endsWith(".html") || page.contains('"' + file + '"'), file);
        }
    }

    @Test
    void itCanBeSwitchedOff(@TempDir Path folder) throws Exception {
        try (var quiet =
                new TestCluster(folder, 1, 1).with(NodeKeys.HTTP_PORT, "0").with(NodeKeys.CONSOLE_ENABLE, "false")) {
            quiet.start(1);
            var port = quiet.node(1).node.httpPort().orElseThrow();
            for (var path : List.of("/", "/console/", "/v1/")) {
                var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .build();
                assertEquals(404, client.send(request, BodyHandlers.ofString()).statusCode(), path);
            }
        }
    }
}
