package io.weirlog.cli;

import io.weirlog.cli.support.Streams;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Runs everyday commands while the JVM records the commands' cache for fast starts. A JVM loads all classes of its
/// cache before `main`, so a command must not use the cache of the nodes, which is several times as large.
final class CommandTraining {
    private static final List<String> LINES = List.of(
            "topic create commands",
            "topic list",
            "topic describe commands",
            "produce commands",
            "consume commands --group commands",
            "consume commands -o json",
            "group describe commands",
            "queue create jobs",
            "queue put jobs one",
            "queue describe jobs",
            "cluster info",
            "explain cluster");

    private CommandTraining() {}

    /// @param arguments a cluster's address, and the file with its CA certificate
    public static void main(String[] arguments) {
        Main.prepareProcess();
        int code = run("topic list", "-b", arguments[0], "--tls-ca", arguments[1]);
        for (var line : LINES) {
            code |= run(line, "-b", arguments[0]);
        }
        Main.exit(code);
    }

    private static int run(String line, String... options) {
        var words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.addAll(List.of(options));
        var in = new ByteArrayInputStream("record\n".getBytes(StandardCharsets.UTF_8));
        return Main.run(Streams.of(in, System.out, System.err, false), words.toArray(String[]::new));
    }
}
