package io.weirlog.deploy.behaviour;

import io.weirlog.client.WeirlogClient;
import java.nio.file.Path;
import java.util.List;

/// Runs the Java programs and the scripts of a release, and those of the releases before it.
public final class JavaPrograms {
    private JavaPrograms() {}

    /// Takes a node's address, the release's feature level and an empty folder, and prints the results.
    public static void main(String[] arguments) throws Exception {
        run(arguments[0], Integer.parseInt(arguments[1]), Path.of(arguments[2]), false)
                .forEach(System.out::println);
    }

    /// Returns the lines of the results.
    ///
    /// @param level the feature level of the release
    /// @param restoring whether the programs set the options that restore the results of 0.3.0
    public static List<String> run(String address, int level, Path folder, boolean restoring) throws Exception {
        var results = new Results();
        try (var client = WeirlogClient.connect(address);
                var settings = new EffectiveSettings(address, results)) {
            var program = new LibraryProgram(client, settings, results);
            var script = new Script(address, folder, settings, results);
            program.topics();
            new PollLoops(client, restoring, results).run();
            script.topics();
            if (level >= 2) {
                program.transactions();
            }
            if (level >= 3) {
                program.queues();
                script.queues();
            }
            if (level >= 4) {
                script.schemas();
            }
            if (level >= 5) {
                new TrashProgram(client, results).run();
                script.trash();
                script.bundles();
            }
        }
        return results.lines();
    }
}
