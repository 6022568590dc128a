package io.weirlog.cli.archive;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.client.Calls;
import io.weirlog.common.Polling;
import io.weirlog.common.SafeText;
import io.weirlog.server.status.ArchiveLosses;
import io.weirlog.v1.ArchiveLoss;
import io.weirlog.v1.ArchiveRange;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.RepairArchiveRequest;
import io.weirlog.v1.RepairArchiveResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "repair",
        description = {
            "Make the brokers check now that the store has a topic's archived records, and upload again"
                    + " what the store has lost.",
            "Exits with 1 if some lost records could not be repaired, or a broker could not check its replicas."
        })
final class ArchiveRepairCommand extends ClientCommand {
    private static final Pattern RANGE = Pattern.compile("(\\d{1,18})-(\\d{1,18})");
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

    @Parameters(paramLabel = "TOPIC", description = "The name of the topic.")
    private String topic = "";

    @Option(names = "--partition", paramLabel = "N", description = "Only this partition. Default: all partitions.")
    private Optional<Integer> partition = Optional.empty();

    @Option(
            names = "--offset",
            paramLabel = "N",
            description = "Also read the archived object that contains this offset of the partition, to find damage"
                    + " inside the object. May be repeated.")
    private TreeSet<Long> offsets = new TreeSet<>();

    @Option(
            names = "--give-up",
            paramLabel = "FIRST-LAST",
            description = "Let consumers skip the unrepairable records in this offset range. Asks for confirmation.")
    private Optional<String> giveUp = Optional.empty();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws CommandFailed {
        var range = range();
        var request = RepairArchiveRequest.newBuilder().setTopic(topic).addAllOffsets(offsets);
        partition.ifPresent(request::setPartition);
        range.ifPresent(given -> request.addOffsets(given.getStartOffset()));
        try (var client = bootstrap.client()) {
            // Every replica tries to repair before anything is given up.
            var tried = awaitEnd(client.calls(), request.build());
            if (range.isEmpty() || tried.getLossesCount() == 0) {
                return report(tried);
            }
            confirm(range.get(), tried);
            return report(
                    awaitEnd(client.calls(), request.setGiveUp(range.get()).build()));
        }
    }

    private Optional<ArchiveRange> range() throws CommandFailed {
        if (giveUp.isEmpty()) {
            return Optional.empty();
        }
        var parts = RANGE.matcher(giveUp.get());
        if (!parts.matches()) {
            throw new CommandFailed("--give-up takes the first and the last offset, such as 100-199, not "
                    + SafeText.quoted(giveUp.get()));
        }
        return Optional.of(ArchiveRange.newBuilder()
                .setStartOffset(Long.parseLong(parts.group(1)))
                .setEndOffset(Long.parseLong(parts.group(2)) + 1)
                .build());
    }

    private void confirm(ArchiveRange range, RepairArchiveResponse tried) throws CommandFailed {
        var within = tried.getLossesList().stream()
                .filter(loss -> loss.getOffsets().getStartOffset() >= range.getStartOffset()
                        && loss.getOffsets().getEndOffset() <= range.getEndOffset())
                .toList();
        if (within.isEmpty()) {
            throw new CommandFailed("nothing was given up: the range must enclose a loss, such as "
                    + ArchiveLosses.place(tried.getLosses(0)));
        }
        within.forEach(loss -> streams().report("this gives up " + ArchiveLosses.place(loss)));
        tried.getProblemsList().forEach(problem -> streams().report("a copy may still be on " + problem));
        confirmation.require(streams(), "Are these records gone for good?", "given up");
    }

    static RepairArchiveResponse awaitEnd(Calls calls, RepairArchiveRequest request) {
        var progress = calls.call(ClusterServiceGrpc.getRepairArchiveMethod(), request);
        var polling = Polling.slowingTo(PAUSE_MAX);
        while (!progress.getDone()) {
            polling.pause();
            progress = calls.call(
                    ClusterServiceGrpc.getRepairArchiveMethod(),
                    request.toBuilder().setRequestId(progress.getRequestId()).build());
        }
        return progress;
    }

    private int report(RepairArchiveResponse result) throws CommandFailed {
        print(() -> text(result), () -> json(result));
        return result.getLossesCount() + result.getProblemsCount() == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private String text(RepairArchiveResponse result) {
        var lines = new StringJoiner(System.lineSeparator())
                .setEmptyValue("the archive of " + topic + " needs no further repair");
        result.getLossesList()
                .forEach(loss -> lines.add(ArchiveLosses.place(loss) + " are lost: " + loss.getProblem()));
        result.getProblemsList().forEach(lines::add);
        if (result.getLossesCount() > 0) {
            lines.add("Bring the objects back, or repeat this with --partition N --give-up FIRST-LAST.");
        }
        return lines.toString();
    }

    private static JsonObject json(RepairArchiveResponse result) {
        var json = new JsonObject();
        json.add("losses", Json.array(result.getLossesList(), ArchiveRepairCommand::lossJson));
        json.add("problems", Json.array(result.getProblemsList(), JsonPrimitive::new));
        return json;
    }

    static JsonObject lossJson(ArchiveLoss loss) {
        var json = new JsonObject();
        json.addProperty("partition", loss.getPartition());
        json.addProperty("start_offset", loss.getOffsets().getStartOffset());
        json.addProperty("end_offset", loss.getOffsets().getEndOffset());
        json.addProperty("problem", loss.getProblem());
        return json;
    }
}
