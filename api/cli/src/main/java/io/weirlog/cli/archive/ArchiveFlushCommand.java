package io.weirlog.cli.archive;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.FlushArchiveRequest;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(
        name = "flush",
        description = "Upload all records that are waiting to be archived, and write a checkpoint to"
                + " which the backup can be restored.")
final class ArchiveFlushCommand extends ClientCommand {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "Upload only this topic.")
    private Optional<String> topic = Optional.empty();

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var request = FlushArchiveRequest.newBuilder().setTopic(topic.orElse(""));
            var result = client.calls().callOnce(BackupServiceGrpc.getFlushArchiveMethod(), request.build(), TIMEOUT);
            result.getPartitionsList()
                    .forEach(one ->
                            streams().report(one.getTopic() + "-" + one.getPartition() + ": " + one.getProblem()));
            if (result.getUnflushedCount() > 0) {
                throw new CommandFailed("the checkpoint may lack the last records of "
                        + Quantities.count(result.getUnflushedCount(), "partition"));
            }
            if (topic.isEmpty() && result.getUnarchivedCount() > 0) {
                var gap = "the backup has no records of " + Quantities.count(result.getUnarchivedCount(), "topic")
                        + ": run `weirlog topic alter NAME -c remote.storage.enable=true`";
                if (result.getTopicCount() == 0) {
                    throw new CommandFailed("no topic is archived, so " + gap);
                }
                streams().report(gap);
            }
            var time = ProtoTimes.instant(result.getCheckpointTime()).toString();
            print(() -> "flushed " + topic.orElse("all archived topics") + " into the checkpoint of " + time, () -> {
                var json = Json.object("checkpoint_time", time);
                json.addProperty("missing_delayed_jobs", result.getMissingDelayedJobs());
                return json;
            });
        }
        return ExitCode.OK;
    }
}
