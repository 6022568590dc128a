package io.weirlog.cli.queue;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "seek",
        description = {
            "Skip jobs, or do them again. Shows the old and new offsets, and asks.",
            "All records from the new offsets on become ready. Unfinished jobs before them are dropped."
        })
final class QueueSeekCommand extends NamedQueueCommand {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Option(
            names = "--to",
            required = true,
            paramLabel = "earliest|latest|OFFSET|TIME",
            description = "The start or end of the partition, an offset, or the first record at or after a time.")
    private StartAt position = StartAt.earliest();

    @Option(names = "--topic", paramLabel = "NAME", description = "Only this topic. Default: all topics of the queue.")
    private Optional<String> topic = Optional.empty();

    @Option(names = "--partition", paramLabel = "N", description = "Only this partition. Default: all partitions.")
    private Optional<Integer> partition = Optional.empty();

    @Option(names = "--dry-run", description = "Only show the new offsets.")
    private boolean dryRun;

    private record Move(PartitionRef partition, OptionalLong before, long after) {}

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var queues = client.queues();
            var before = new HashMap<PartitionRef, OptionalLong>();
            queues.describe(name).partitions().forEach(one -> before.put(one.partition(), one.startOffset()));
            var plan =
                    queues.planSeek(name, topic, partition.map(OptionalInt::of).orElse(OptionalInt.empty()), position);
            var moves = new ArrayList<Move>();
            plan.forEach(
                    (one, offset) -> moves.add(new Move(one, before.getOrDefault(one, OptionalLong.empty()), offset)));
            long dropped = plan.isEmpty() ? 0 : queues.droppedBySeek(name, plan).orElse(0);
            if (dropped > 0) {
                warn("this seek drops up to " + Quantities.count(dropped, "unfinished job"));
            }
            if (!dryRun) {
                confirmation.require(streams(), table(moves) + "\nSet them?", "set");
                queues.seek(name, plan);
            }
            print(() -> table(moves), () -> Json.array(moves, QueueSeekCommand::json));
        }
        return ExitCode.OK;
    }

    private static String table(List<Move> moves) {
        var table = new TextTable("PARTITION", "OLD OFFSET", "NEW OFFSET");
        moves.forEach(move -> table.row(move.partition, Quantities.orDash(move.before), move.after));
        return table.toString();
    }

    private static JsonObject json(Move move) {
        var json = Json.partition(move.partition);
        json.add("old_offset", Json.numberOrNull(move.before));
        json.addProperty("new_offset", move.after);
        return json;
    }
}
