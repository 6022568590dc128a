package io.weirlog.cli.queue;

import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Plans;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.StartPositions;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.SeekQueueRequest;
import io.weirlog.v1.SeekQueueResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "seek",
        description = {
            "Move a queue to other offsets, to skip jobs or to do them again. Shows the new offsets, and asks for confirmation.",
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
            var before = new HashMap<PartitionRef, OptionalLong>();
            client.queues().describe(name).partitions().forEach(one -> before.put(one.partition(), one.startOffset()));
            var request = SeekQueueRequest.newBuilder().setQueue(name).setValidateOnly(dryRun);
            var seek = request.addSeeksBuilder().setTopic(topic.orElse("")).setPosition(StartPositions.of(position));
            partition.ifPresent(seek::setPartition);
            var method = QueueServiceGrpc.getSeekQueueMethod();
            boolean asks = !dryRun && !confirmation.isGiven();
            var done = asks
                    ? new Plans(client.calls(), streams())
                            .carryOut(method, request.build(), confirmation, "Set them?", "set")
                            .response()
                            .orElse(SeekQueueResponse.getDefaultInstance())
                    : client.calls().call(method, request.build());
            if (!asks && done.getDroppedJobs() > 0) {
                warn("this seek drops up to " + Quantities.count(done.getDroppedJobs(), "unfinished job"));
            }
            var moves = new ArrayList<Move>();
            for (var to : done.getPositionsList()) {
                var one = new PartitionRef(to.getTopic(), to.getPartition());
                moves.add(new Move(one, before.getOrDefault(one, OptionalLong.empty()), to.getOffset()));
            }
            print(COLUMNS, moves);
        }
        return ExitCode.OK;
    }
}
