package io.weirlog.deploy.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads from the comment of a public enum whether it may grow (ADR 114).
final class EnumComments {
    static final String OPEN = "Later releases may add constants.";
    static final String CLOSED = "Later releases add no constants.";

    private EnumComments() {}

    /// @param root of a version's files
    /// @param name the binary name without `io.weirlog.`, such as `client.Acks`
    static boolean says(Path root, String name, String sentence) {
        if (name.startsWith("v1.")) {
            return contractSays(root, name.replaceFirst(".*[.$]", ""), sentence);
        }
        var path = name.split("\\$", 2)[0].replace('.', '/') + ".java";
        var file = Stream.of("proto", "api/client", "api/testing")
                .map(module -> root.resolve(module + "/src/main/java/io/weirlog/" + path))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " has no source below " + root));
        var declaration = "((?:^ *(?:///|@).*\\n)*) *(?:public )?enum " + name.replaceFirst(".*[.$]", "") + "\\b";
        try {
            var found = Pattern.compile("^" + declaration, Pattern.MULTILINE).matcher(Files.readString(file));
            return found.find() && found.group(1).replaceAll("\\s*///\\s*", " ").contains(sentence);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean contractSays(Path root, String name, String sentence) {
        var declaration = Pattern.compile("^((?: *//.*\\n)*) *enum " + name + " ", Pattern.MULTILINE);
        try (var files = Files.newDirectoryStream(root.resolve("proto/src/main/proto/weirlog/v1"), "*.proto")) {
            for (var file : files) {
                var found = declaration.matcher(Files.readString(file));
                if (found.find()) {
                    return found.group(1).replaceAll("\\s*//\\s*", " ").contains(sentence);
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
