package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.weirlog.cli.support.Streams;
import io.weirlog.server.fixture.Loopback;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// Runs commands within the test, and keeps what they printed.
///
/// @param code the exit code
public record Console(int code, String out, String err) {
    public static Console run(String... arguments) {
        return runWithInput("", arguments);
    }

    public static Console runWithInput(String input, String... arguments) {
        return run(typed(input), false, arguments);
    }

    /// Runs a command as if a person had typed it, and then the input.
    public static Console runAtTerminal(String input, String... arguments) {
        return run(typed(input), true, arguments);
    }

    /// Runs a command whose user answers only after `meanwhile` has run. The input must be ASCII.
    public static Console runWithLateInput(Runnable meanwhile, String input, String... arguments) {
        var late = new FilterInputStream(typed(input)) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (available() == input.length()) {
                    meanwhile.run();
                }
                return super.read(bytes, offset, length);
            }
        };
        return run(late, false, arguments);
    }

    private static InputStream typed(String input) {
        return new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
    }

    private static Console run(InputStream in, boolean terminal, String[] arguments) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        int code = Main.run(Streams.of(in, out, err, terminal, terminal, terminal), arguments);
        return new Console(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /// Runs a command against a broker that has only this service.
    public static Console runAgainst(BindableService broker, String line) throws IOException {
        return runAgainst(List.of(broker), line);
    }

    public static Console runAgainst(List<BindableService> broker, String line) throws IOException {
        var server = Loopback.serve(
                broker.stream().map(BindableService::bindService).toArray(ServerServiceDefinition[]::new));
        try {
            return run((line + " -b 127.0.0.1:" + server.getPort()).split(" ", -1));
        } finally {
            server.shutdownNow();
        }
    }

    /// Returns the model of all commands and their options.
    public static CommandSpec commands() {
        return Main.commandLine(Streams.ofProcess()).getCommandSpec();
    }

    /// Fails unless the exit code is 0.
    public Console succeeded() {
        assertEquals(0, code, this::toString);
        return this;
    }

    public List<String> lines() {
        return out.lines().toList();
    }

    /// What a command says that did not do it.
    public static Console failure(int code, String line) {
        return new Console(code, "", "weirlog: " + line + System.lineSeparator());
    }
}
