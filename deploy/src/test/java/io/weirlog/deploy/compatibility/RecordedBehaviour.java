package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Released;
import io.weirlog.deploy.behaviour.Results;
import io.weirlog.deploy.compatibility.BehaviourDifference.Cause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// The results that [BehaviourPrograms] had with the latest release's own node, libraries and commands.
final class RecordedBehaviour {
    static final Path FILE = Released.LATEST.kept().resolve("behaviour.txt");

    private RecordedBehaviour() {}

    /// Checks each recorded result of these programs. There may be further ones, such as the value of a new setting.
    ///
    /// @param applies selects the causes of the differences that must show in this run
    static void assertRepeated(List<String> programs, Results results, Predicate<Cause> applies) throws IOException {
        var recorded = new Results();
        recorded.read(Files.readAllLines(FILE).stream()
                .filter(line -> programs.contains(line.split(":", 2)[0]))
                .toList());
        assertFalse(recorded.values().isEmpty(), () -> FILE + " has no results of " + programs);
        var changes = new ArrayList<String>();
        recorded.values().forEach((name, then) -> {
            var listed = BehaviourDifference.ALL.stream()
                    .filter(difference -> applies.test(difference.cause()))
                    .flatMap(difference -> difference.now(name, then).stream())
                    .findFirst();
            var now = results.values().getOrDefault(name, "(missing)");
            if (!now.equals(listed.orElse(then))) {
                changes.add(name + " was " + then + ", and is now " + now
                        + listed.map(" instead of the listed "::concat).orElse(""));
            }
        });
        assertTrue(
                changes.isEmpty(),
                () -> "programs of " + Released.LATEST.version() + " get other results:\n" + String.join("\n", changes)
                        + "\n");
    }
}
