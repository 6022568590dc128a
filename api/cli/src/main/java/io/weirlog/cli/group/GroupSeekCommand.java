package io.weirlog.cli.group;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Plans;
import io.weirlog.cli.support.StartPositions;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.server.group.OffsetResets;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.OffsetReset;
import io.weirlog.v1.OffsetResetResult;
import io.weirlog.v1.SetOffsetsRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "seek",
        description = {
            "Reset the offsets of a group that has no members. Shows the old and new offsets, and asks"
                    + " for confirmation.",
            "If one partition cannot be moved, none is, and the command exits with 1."
        })
final class GroupSeekCommand extends ClientCommand {
    private static final Columns<OffsetResetResult> COLUMNS = new Columns<OffsetResetResult>()
            .partition(one -> new PartitionRef(one.getTopic(), one.getPartition()))
            .column(
                    "OLD OFFSET",
                    "old_offset",
                    one -> one.hasOldOffset() ? OptionalLong.of(one.getOldOffset()) : OptionalLong.empty())
            .column(
                    "NEW OFFSET",
                    "new_offset",
                    one -> one.hasNewOffset() ? OptionalLong.of(one.getNewOffset()) : OptionalLong.empty())
            .jsonOnly("problem", one -> ErrorLines.oneLine(one.getProblem().getMessage()));

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Parameters(paramLabel = "NAME", description = "The name of the group; it is created if it does not exist.")
    private String name = "";

    @Option(names = "--topic", required = true, paramLabel = "NAME", description = "The topic.")
    private String topic = "";

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Only this partition; may be repeated. Default: all partitions.")
    private TreeSet<Integer> partitions = new TreeSet<>();

    @ArgGroup(multiplicity = "1")
    private Destination destination = new Destination();

    @Option(names = "--dry-run", description = "Only show the new offsets.")
    private boolean dryRun;

    /// These options are mutually exclusive.
    private static final class Destination {
        @Option(
                names = "--to",
                paramLabel = "earliest|latest|OFFSET|TIME",
                description = "The new position: the start or end of the partition, an offset, or a time. A time"
                        + " selects the first record at or after that time.")
        private @Nullable StartAt position;

        @Option(
                names = "--age",
                paramLabel = "DURATION",
                description = "Move to the first record that is at most this old, such as 30m.")
        private @Nullable Duration age;

        @Option(
                names = "--shift-by",
                paramLabel = "N",
                description = "Move the committed offset forward by N, or back if N is negative.")
        private @Nullable Long shift;

        OffsetReset.Builder reset() {
            var reset = OffsetReset.newBuilder();
            Optional.ofNullable(position).map(StartPositions::of).ifPresent(reset::setPosition);
            Optional.ofNullable(age).map(ProtoTimes::duration).ifPresent(reset::setAge);
            Optional.ofNullable(shift).ifPresent(reset::setShiftBy);
            return reset;
        }
    }

    @Override
    public Integer call() throws CommandFailed {
        var request = SetOffsetsRequest.newBuilder()
                .setGroupId(name)
                .setValidateOnly(dryRun)
                .setRequestId(Uuids.bytes(UUID.randomUUID()));
        var reset = destination.reset().setTopic(topic);
        partitions.forEach(partition -> request.addOffsets(reset.clone().setPartition(partition)));
        if (partitions.isEmpty()) {
            request.addOffsets(reset);
        }
        try (var client = bootstrap.client()) {
            var method = GroupsServiceGrpc.getSetOffsetsMethod();
            var moved = dryRun || confirmation.isGiven()
                    ? client.calls().call(method, request.build())
                    : new Plans(client.calls(), streams())
                            .carryOut(method, request.build(), confirmation, "Set them?", "set")
                            .response()
                            .orElseThrow();
            print(COLUMNS, moved.getResultsList());
            var refusal = OffsetResets.refusal(moved);
            if (refusal.isPresent()) {
                throw new CommandFailed(refusal.get().getMessage());
            }
        }
        return ExitCode.OK;
    }
}
