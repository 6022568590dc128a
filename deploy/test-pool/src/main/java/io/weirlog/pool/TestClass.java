package io.weirlog.pool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// A test class, with the facts of its source that decide when it runs.
///
/// @param methods a regular expression for the names of the methods to run
/// @param weight a guess of its time, in relation to other classes
/// @param needsTheMachine whether its long tests measure time or use all processors
/// @param builds whether it may have to build a release, a tarball or an image first
record TestClass(String module, String name, String methods, int weight, boolean needsTheMachine, boolean builds) {
    private static final Pattern SELECTION = Pattern.compile("((.+)/src/test/java/(.+)\\.java)(?:#(.+))?");
    private static final Pattern BUILDS = Pattern.compile("(?m)^ *@Needs\\(.*(RELEASED_VERSION|KUBERNETES|SYSTEMD\\b)");

    /// @param selection the path of the source, and optionally methods such as `#first+other*`
    static TestClass read(Path root, String selection, Tier tier) throws IOException {
        var parts = SELECTION.matcher(selection);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not the path of a test class: " + selection);
        }
        var source = Files.readString(root.resolve(parts.group(1)));
        var module = parts.group(2);
        int weight = module.matches("deploy|api/(server|kafka|cli|simulation)") ? 3 : 1;
        // These few classes start nodes. At the end of a run, each would get a cold JVM of its own.
        if (module.equals("api/testing")) {
            weight = 12;
        }
        if (source.contains("\n@Order(") || (tier == Tier.SLOW && source.contains("@Tag(\"slow\")"))) {
            weight *= 4;
        }
        return new TestClass(
                module,
                parts.group(3).replace('/', '.'),
                parts.group(4) == null
                        ? ".*"
                        : parts.group(4).replace("*", ".*").replace('+', '|'),
                weight,
                module.matches("deploy|bench|api/(coordinator-machines|simulation)")
                        && !source.contains("@Tag(\"side-by-side\")"),
                BUILDS.matcher(source).find());
    }

    String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
