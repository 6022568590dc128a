package io.weirlog.server.http;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The console's files: pages, styles and scripts, which ask [JsonApi] for all that they show.
///
/// They load nothing from other origins, and a Content-Security-Policy enforces that.
///
/// The index page refers to all other files through a folder named after the hash of their contents:
/// `/console/0f6d4c5200aa51be/js/app.js`. So a browser can cache them until they change.
final class ConsolePages {
    static final String PREFIX = "/console/";

    private static final Logger LOG = LoggerFactory.getLogger(ConsolePages.class);
    private static final Pattern FILE = Pattern.compile("([a-z-]+/)?[a-z-]+\\.(html|css|js|svg)");
    private static final String INDEX = "index.html";
    private static final Pattern REFERENCE = Pattern.compile("(?<=(?:href|src)=\")[a-z]+/?[a-z-]+\\.[a-z]+(?=\")");
    private static final Pattern IN_RELEASE = Pattern.compile("([0-9a-f]{16})/(.+)");
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    /// Maps each library's path to its npm package and the file in that package.
    private static final Map<String, Library> LIBRARIES = Map.of(
            "lib/preact.js", new Library("preact", "dist/preact.module.js"),
            "lib/uplot.js", new Library("uplot", "dist/uPlot.iife.min.js"),
            "lib/uplot.css", new Library("uplot", "dist/uPlot.min.css"));

    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self';"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
            "Referrer-Policy",
            "no-referrer",
            "Cross-Origin-Opener-Policy",
            "same-origin",
            "Content-Encoding",
            "gzip");

    /// The browser revalidates the file on each use, and downloads it only if it has changed.
    private static final String CHANGES = "no-cache";
    private static final String STAYS = "public, max-age=31536000, immutable";

    private record Library(String name, String file) {}

    private record Page(String type, ByteString zipped, String tag) {}

    /// The cache of loaded files, bounded by the number of files that exist.
    private final Map<String, Page> pages = new ConcurrentHashMap<>();
    /// The combined hash of the files that the index page refers to; empty until that page is first requested.
    private volatile String release = "";

    /// @param call a request whose path begins with [#PREFIX]
    HttpAnswer answer(HttpCall call) {
        var path = call.path().substring(PREFIX.length());
        var asked = IN_RELEASE.matcher(path);
        var inRelease = asked.matches();
        var page = page(path.isEmpty() ? INDEX : inRelease ? asked.group(2) : path);
        if (page.isEmpty()) {
            return HttpAnswer.text(404, "the console has no such file: it begins at " + PREFIX);
        }
        var headers = new HashMap<>(HEADERS);
        headers.put("Cache-Control", inRelease && asked.group(1).equals(release) ? STAYS : CHANGES);
        headers.put("ETag", page.get().tag);
        if (page.get().tag.equals(call.headers().get(HttpHeaderNames.IF_NONE_MATCH))) {
            headers.remove("Content-Encoding");
            return new HttpAnswer(304, page.get().type, ByteString.EMPTY, headers);
        }
        return new HttpAnswer(200, page.get().type, page.get().zipped, headers);
    }

    private Optional<Page> page(String name) {
        var known = pages.get(name);
        if (known != null || !FILE.matcher(name).matches()) {
            return Optional.ofNullable(known);
        }
        try {
            var read = name.equals(INDEX) ? Optional.of(index()) : read(name);
            read.ifPresent(page -> pages.put(name, page));
            return read;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Page index() throws IOException {
        try (var stream = ConsolePages.class.getResourceAsStream("console/" + INDEX)) {
            var html = new String(Objects.requireNonNull(stream).readAllBytes(), StandardCharsets.UTF_8);
            var tags = REFERENCE
                    .matcher(html)
                    .results()
                    .flatMap(reference -> page(reference.group()).stream())
                    .map(Page::tag)
                    .collect(Collectors.joining());
            release = hash(tags.getBytes(StandardCharsets.UTF_8));
            var bytes = REFERENCE.matcher(html).replaceAll(release + "/$0").getBytes(StandardCharsets.UTF_8);
            return page(INDEX, bytes);
        }
    }

    private static Optional<Page> read(String name) throws IOException {
        var library = Optional.ofNullable(LIBRARIES.get(name));
        try (var stream = library.isPresent()
                ? library(library.get())
                : ConsolePages.class.getResourceAsStream("console/" + name)) {
            if (stream == null) {
                library.ifPresent(
                        missing -> LOG.warn("the console cannot work: {} is not on the class path", missing.name));
                return Optional.empty();
            }
            return Optional.of(page(name, stream.readAllBytes()));
        }
    }

    private static Page page(String name, byte[] bytes) throws IOException {
        var zipped = ByteString.newOutput();
        try (var zip = new GZIPOutputStream(zipped)) {
            zip.write(bytes);
        }
        var type = TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "text/plain");
        return new Page(type, zipped.toByteString(), '"' + hash(bytes) + '"');
    }

    /// Opens a file in a WebJar. Its path contains the version, which is read from the jar's Maven properties.
    private static @Nullable InputStream library(Library library) throws IOException {
        var loader = ConsolePages.class.getClassLoader();
        var about = "META-INF/maven/org.webjars.npm/" + library.name + "/pom.properties";
        try (var stream = loader.getResourceAsStream(about)) {
            if (stream == null) {
                return null;
            }
            var properties = new Properties();
            properties.load(stream);
            return loader.getResourceAsStream("META-INF/resources/webjars/" + library.name + "/"
                    + properties.getProperty("version") + "/" + library.file);
        }
    }

    private static String hash(byte[] bytes) {
        return HexFormat.of().formatHex(Hashing.sha256().hashBytes(bytes).asBytes(), 0, 8);
    }
}
