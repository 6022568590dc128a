package io.weirlog.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Properties;

/// The version of this build.
public final class BuildInfo {
    /// The version of the product, such as `0.2.0`.
    public static final String VERSION = read();

    private BuildInfo() {}

    private static String read() {
        try (var file = BuildInfo.class.getResourceAsStream("build.properties")) {
            if (file == null) {
                throw new IOException("build.properties is missing from the program");
            }
            var properties = new Properties();
            properties.load(file);
            return properties.getProperty("version", "unknown");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
