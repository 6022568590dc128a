package io.weirlog.deploy.behaviour;

import io.weirlog.client.WeirlogClient;
import java.nio.file.Path;
import java.util.List;

/// Runs the Java programs and the scripts of the latest release.
public final class JavaPrograms {
    private JavaPrograms() {}

    /// Takes a node's address and an empty folder, and prints the results.
    public static void main(String[] arguments) throws Exception {
        run(arguments[0], Path.of(arguments[1])).forEach(System.out::println);
    }

    /// Returns the lines of the results.
    public static List<String> run(String address, Path folder) throws Exception {
        var results = new Results();
        try (var client = WeirlogClient.connect(address);
                var settings = new EffectiveSettings(address, results)) {
            var program = new LibraryProgram(client, settings, results);
            var script = new Script(address, folder, settings, results);
            program.topics();
            new PollLoops(client, results).run();
            script.topics();
            program.transactions();
            program.queues();
            script.queues();
            script.schemas();
            new TrashProgram(client, results).run();
            script.trash();
            script.bundles();
        }
        return results.lines();
    }
}
