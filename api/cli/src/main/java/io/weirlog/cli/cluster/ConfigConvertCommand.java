package io.weirlog.cli.cluster;

import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.server.config.KafkaConversion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(
        name = "convert",
        description = {
            "Convert a Kafka broker's server.properties to a weirlog.yaml, and print the result.",
            "Comments in the result name the keys that were not converted. The exit code is 1 if you need"
                    + " to edit the result."
        })
final class ConfigConvertCommand extends BaseCommand {
    private static final int FILE_BYTES_MAX = 1024 * 1024;

    @Parameters(paramLabel = "FILE", description = "The broker's server.properties.")
    private Path file = Path.of("server.properties");

    @Override
    public Integer call() throws IOException, CommandFailed {
        KafkaConversion conversion;
        try (var in = Files.newInputStream(file)) {
            var bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw new CommandFailed(file + " is larger than 1MiB");
            }
            conversion = new KafkaConversion(bytes);
        } catch (IllegalArgumentException e) {
            throw new CommandFailed(file + ": " + e.getMessage(), e);
        }
        conversion.yaml().forEach(streams().out()::println);
        var problems = conversion.problems();
        if (!problems.isEmpty()) {
            throw new CommandFailed("the result needs changes: " + String.join("; ", problems));
        }
        return ExitCode.OK;
    }
}
