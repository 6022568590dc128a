package io.weirlog.cli.inspect;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.OutputCommand;
import io.weirlog.log.inspect.LogStats;
import io.weirlog.server.config.Units;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(name = "stats", description = "Show sizes, counts, compression, producers and times.")
final class LogStatsCommand extends OutputCommand {
    private static final Columns<Row> COLUMNS = new Columns<Row>()
            .textOnly("LOG", Row::name)
            .column("SEGMENTS", "segments", row -> row.stats.segments())
            .column("BATCHES", "batches", row -> row.stats.batches())
            .column("RECORDS", "records", row -> row.stats.records())
            .column("START", "log_start_offset", row -> row.stats.startOffset())
            .column("END", "log_end_offset", row -> row.stats.endOffset())
            .column("SIZE", "log_bytes", row -> row.stats.logBytes(), Units::showSize)
            .column("INDEXES", "index_bytes", row -> row.stats.indexBytes(), Units::showSize)
            .jsonOnly("unpacked_bytes", row -> row.stats.unpackedBytes())
            .textOnly("RATIO", row -> String.format(Locale.ROOT, "%.2f", row.stats.compressionRatio()))
            .jsonOnly("compression_ratio", row -> row.stats.compressionRatio())
            .textOnly("PRODUCERS", row -> row.stats.producers().map(all -> all.known()))
            .jsonIfPresent("producers", row -> row.stats.producers().map(all -> all.known()))
            .jsonIfPresent("open_transactions", row -> row.stats.producers().map(all -> all.openTransactions()))
            .jsonIfPresent(
                    "producers_as_of_offset", row -> row.stats.producers().map(all -> all.offset()))
            .textOnly("FIRST", row -> boxed(row.stats.firstTimestampMillis()).map(Instant::ofEpochMilli))
            .jsonIfPresent("first_timestamp_ms", row -> boxed(row.stats.firstTimestampMillis()))
            .textOnly("LAST", row -> boxed(row.stats.lastTimestampMillis()).map(Instant::ofEpochMilli))
            .jsonIfPresent("last_timestamp_ms", row -> boxed(row.stats.lastTimestampMillis()));

    @Parameters(paramLabel = "DIR", description = LogCommand.DIRECTORY)
    private Path directory = Path.of("");

    private record Row(String name, LogStats stats) {}

    @Override
    public Integer call() throws IOException, CommandFailed {
        var all = new LinkedHashMap<String, Row>();
        for (var log : LogCommand.find(directory, streams().err()::println)) {
            var name = log.directory().toString();
            all.put(name, new Row(name, LogStats.of(log)));
        }
        print(() -> COLUMNS.table(all.values()), () -> {
            var json = new JsonObject();
            all.forEach((name, row) -> json.add(name, COLUMNS.object(row)));
            return json;
        });
        return ExitCode.OK;
    }

    private static Optional<Long> boxed(OptionalLong millis) {
        return millis.stream().boxed().findAny();
    }
}
