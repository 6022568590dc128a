package io.weirlog.cli;

import io.weirlog.cli.node.Logging;
import io.weirlog.cli.support.Streams;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// Runs `weirlog` commands without a JVM for each. It is in this package because [Main] is no public API.
public final class Commands {
    private Commands() {}

    /// Runs one command in this JVM, and returns its exit code.
    public static int run(InputStream in, OutputStream out, OutputStream err, String... arguments) {
        return Main.run(Streams.of(in, out, err, false), arguments);
    }

    /// Runs the calls of `deploy/src/test/weirlog-stand-in`, one after the other. Each line of the input names the
    /// folder of a call. The commands see this JVM's working directory and environment.
    public static void main(String[] unused) throws IOException {
        Logging.install();
        var calls = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (var call = calls.readLine(); call != null; call = calls.readLine()) {
            answer(Path.of(call));
        }
    }

    private static void answer(Path call) throws IOException {
        var words = Files.readString(call.resolve("arguments")).split("\0", -1);
        int code;
        try (var in = Files.newInputStream(call.resolve("in"));
                var out = Files.newOutputStream(call.resolve("out"));
                var err = Files.newOutputStream(call.resolve("err"))) {
            var errors = Files.exists(call.resolve("merged")) ? out : err;
            code = run(in, out, errors, Arrays.copyOfRange(words, 1, words.length - 1));
        }
        Files.writeString(call.resolve("code"), code + "\n");
    }
}
