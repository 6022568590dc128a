package io.weirlog.cli.migrate;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.server.input.MalformedInput;
import io.weirlog.server.input.TextFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

/// Reads the properties of Kafka's clients.
final class PropertiesFile {
    private PropertiesFile() {}

    static Map<String, String> read(Path file) throws IOException, CommandFailed {
        var properties = new Properties();
        try {
            properties.load(new StringReader(TextFiles.text(Files.readAllBytes(file))));
        } catch (MalformedInput fault) {
            throw new CommandFailed(fault.in(file.toString()));
        } catch (IllegalArgumentException malformedEscape) {
            throw new CommandFailed(
                    file + " has a malformed Unicode escape: write a backslash before a u as two backslashes");
        }
        return properties.stringPropertyNames().stream()
                .collect(Collectors.toMap(name -> name, properties::getProperty));
    }
}
