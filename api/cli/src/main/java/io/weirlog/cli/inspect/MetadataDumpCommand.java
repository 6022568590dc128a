package io.weirlog.cli.inspect;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.metadata.inspect.MetadataFiles;
import io.weirlog.metadata.inspect.MetadataFilesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

/// Prints one line for each snapshot and log entry, or for each object in a running cluster's metadata.
@Command(
        name = "dump",
        description = {
            "Print snapshots and log entries, one per line.",
            "For a running cluster: print its current controllers, brokers, topics and partitions."
        })
final class MetadataDumpCommand extends ClientCommand {
    private final Gson gson = new GsonBuilder().disableHtmlEscaping().create();

    @Parameters(
            arity = "0..1",
            paramLabel = "DIR",
            description = {MetadataCommand.DIRECTORY, "Default: query a running cluster."})
    private Optional<Path> directory = Optional.empty();

    @Override
    public Integer call() throws IOException, MetadataFilesException {
        if (directory.isPresent()) {
            MetadataFiles.open(directory.get()).dump(this::print);
        } else {
            try (var client = bootstrap.client()) {
                var known = MetadataFiles.exported(client.controllers().export());
                known.lines().forEach(this::print);
            }
        }
        return ExitCode.OK;
    }

    private void print(Map<String, Object> line) {
        print(() -> text(line), () -> gson.toJsonTree(line));
    }

    private static String text(Map<String, Object> line) {
        return line.entrySet().stream()
                .map(field -> field.getKey() + "=" + ErrorLines.oneLine(String.valueOf(field.getValue())))
                .collect(Collectors.joining(" "));
    }
}
