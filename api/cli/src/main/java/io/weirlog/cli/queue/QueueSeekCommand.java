package io.weirlog.cli.queue;

import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import java.util.ArrayList;
import java.util.HashMap;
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
            "Move a queue to other offsets, to skip jobs or to do them again. Shows the old and new"
                    + " offsets, and asks for confirmation.",
            "All records from the new offsets on become jobs that are ready for workers. Unfinished jobs"
                    + " before the new offsets are dropped."
        })
final class QueueSeekCommand extends NamedQueueCommand {
    private static final Columns<Move> COLUMNS = new Columns<Move>()
            .partition(Move::partition)
            .column("OLD OFFSET", "old_offset", Move::before)
            .column("NEW OFFSET", "new_offset", Move::after);

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Option(
            names = "--to",
            required = true,
            paramLabel = "earliest|latest|OFFSET|TIME",
            description = "The new position: the start or end of the partition, an offset, or a time. A time selects"
                    + " the first record at or after that time.")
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
                confirmation.require(streams(), COLUMNS.table(moves) + "\nSet them?", "set");
                queues.seek(name, plan);
            }
            print(COLUMNS, moves);
        }
        return ExitCode.OK;
    }
}
