package io.weirlog.cli.conformance;

import io.weirlog.cli.support.BaseCommand;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(
        name = "driver",
        description = "Run the driver of the Java client. It reads commands as JSON lines from standard input.")
final class ConformanceDriverCommand extends BaseCommand {
    @Override
    public Integer call() throws IOException {
        new JavaDriver()
                .run(
                        new InputStreamReader(streams().in(), StandardCharsets.UTF_8),
                        streams().out());
        return ExitCode.OK;
    }
}
