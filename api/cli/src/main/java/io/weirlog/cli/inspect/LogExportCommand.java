package io.weirlog.cli.inspect;

import io.weirlog.cli.archive.StoreOptions;
import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Quantities;
import io.weirlog.log.inspect.CommittedWalk;
import io.weirlog.log.inspect.LogFiles;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.restore.ArchivedBatches;
import io.weirlog.server.text.JsonRecordWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "export",
        description = {
            "Print a topic's committed records from a directory or from the archive, without a cluster.",
            "The output is one JSON object per line, as `weirlog produce --format json` reads it."
        })
final class LogExportCommand extends BaseCommand {
    private static final int DECOMPRESSED_BYTES_MAX = 256 << 20;
    private static final Pattern FOLDER = Pattern.compile("(.+)-(\\d{1,5})(\\.[^.]*(stray\\d*|delete))?");

    @Parameters(
            index = "0",
            paramLabel = "TOPIC",
            description = "The topic's name. When you read the archive, you can also give the id of a deleted topic.")
    private String topic = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "DIR",
            description = "A data directory, or a partition's directory; default: read the archive.")
    private Optional<Path> directory = Optional.empty();

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "Only this partition.")
    private Optional<Integer> partition = Optional.empty();

    @Option(
            names = "--from",
            paramLabel = "BACKUP",
            description =
                    "The backup to read if the archive has several." + " Give the backup's name or its cluster's id.")
    private String backup = "";

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "Use the last checkpoint that was written at or before this time, such as"
                    + " 2026-01-31T12:00:00Z or -2h.")
    private Optional<Instant> at = Optional.empty();

    @Mixin
    private final StoreOptions store = new StoreOptions();

    private final SortedSet<Integer> partitions = new TreeSet<>();
    private long records;
    private boolean damaged;

    @Override
    public Integer call() throws IOException, CommandFailed {
        if (directory.isPresent()) {
            if (!backup.isEmpty() || store.hasUrl() || at.isPresent()) {
                throw usageError("DIR excludes --archive, --from and --at");
            }
            export(directory.get());
        } else {
            try (var opened = store.open()) {
                ArchivedBatches.readTopic(
                        opened,
                        new ArchivedBatches.Point(backup, at),
                        topic,
                        partition,
                        streams()::report,
                        new ArchivePrinter());
            } catch (ProblemException e) {
                throw new CommandFailed(e.problem().getMessage(), e);
            }
        }
        streams()
                .err()
                .println("exported " + Quantities.count(records, "record") + " of "
                        + Quantities.count(partitions.size(), "partition"));
        if (damaged) {
            throw new CommandFailed("the files are damaged, so records may be missing");
        }
        return ExitCode.OK;
    }

    private final class ArchivePrinter implements ArchivedBatches.Visitor {
        @Override
        public void visit(int number, RecordBatch batch, long startOffset) throws IOException, MalformedBatchException {
            print(number, batch, startOffset);
        }

        @Override
        public void lost(int number, IOException cause) {
            damaged = true;
            streams().report("partition " + number + ": " + cause.getMessage());
        }
    }

    private void export(Path given) throws IOException, CommandFailed {
        var folder = Files.isDirectory(given.resolve("partitions")) ? given.resolve("partitions") : given;
        var logs = new TreeMap<Integer, LogFiles>();
        for (var log :
                LogCommand.find(folder.toAbsolutePath().normalize(), streams().err()::println)) {
            var name = FOLDER.matcher(String.valueOf(log.directory().getFileName()));
            if (name.matches()
                    && name.group(1).equals(topic)
                    && logs.put(Integer.valueOf(name.group(2)), log) != null) {
                throw new CommandFailed(
                        folder + " has several logs of " + topic + "-" + name.group(2) + ": name the directory of one");
            }
        }
        partition.ifPresent(only -> logs.keySet().retainAll(Set.of(only)));
        if (logs.isEmpty()) {
            throw new CommandFailed(folder + " has no log of " + topic
                    + partition.map(only -> "-" + only).orElse(""));
        }
        for (var log : logs.entrySet()) {
            CommittedWalk.over(log.getValue(), (batch, start) -> print(log.getKey(), batch, start), finding -> {
                damaged = true;
                streams().report(finding.file() + " at byte " + finding.position() + ": " + finding.problem());
            });
        }
    }

    private void print(int number, RecordBatch batch, long startOffset) throws IOException, MalformedBatchException {
        var reader = RecordReader.open(batch, DECOMPRESSED_BYTES_MAX);
        var out = streams().out();
        while (reader.next()) {
            if (reader.offset() >= startOffset) {
                out.println(JsonRecordWriter.line(topic, number, reader.record()));
                partitions.add(number);
                records++;
            }
        }
        var failure = out.failure();
        if (failure.isPresent()) {
            throw failure.get();
        }
    }
}
