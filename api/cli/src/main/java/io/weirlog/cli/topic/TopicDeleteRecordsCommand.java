package io.weirlog.cli.topic;

import com.google.gson.JsonArray;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Plans;
import io.weirlog.cli.support.TopicCheck;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeletedRecords;
import io.weirlog.v1.Plan;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "delete-records",
        description = {
            "Delete a topic's oldest records. Shows the affected offsets, and asks for confirmation.",
            "`weirlog trash restore` can bring the records back for as long as they are in the trash.",
            "Exits with 1 if this fails for any partition."
        })
final class TopicDeleteRecordsCommand extends ClientCommand {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Parameters(paramLabel = "NAME", description = "The name of the topic.")
    private String name = "";

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Only this partition; may be repeated. Default: all partitions.")
    private TreeSet<Integer> partitions = new TreeSet<>();

    @Option(
            names = "--before",
            converter = BeforeConverter.class,
            required = true,
            paramLabel = "OFFSET|high-watermark",
            description = {
                "The first offset to keep. The value high-watermark deletes all records that are readable"
                        + " when the command starts."
            })
    private DeleteBefore before = new DeleteBefore(OptionalLong.empty());

    @Option(
            names = "--erase",
            description = "Also erase all records before the --before offset from the trash and from all other files."
                    + " This cannot be undone.")
    private boolean erase;

    private boolean deletes;

    /// @param offset the first offset to keep, or empty for the high watermark
    record DeleteBefore(OptionalLong offset) {}

    static final class BeforeConverter implements ITypeConverter<DeleteBefore> {
        @Override
        public DeleteBefore convert(String text) {
            var offset = Converters.offset(text);
            if (offset.isEmpty() && !text.equals("high-watermark")) {
                throw new TypeConversionException("'" + text + "' is neither high-watermark nor an offset");
            }
            return new DeleteBefore(offset);
        }
    }

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var request = request(client);
            var undo = Undo.of(streams(), client, name, erase);
            var results = new Plans(client.calls(), streams())
                    .carryOut(AdminServiceGrpc.getDeleteRecordsMethod(), request, this::consent)
                    .response()
                    .orElseThrow()
                    .getResultsList();
            int code = tell(results);
            if (code == ExitCode.OK && deletes) {
                undo.hintAtRecords();
            }
            return code;
        }
    }

    private void consent(Plan plan) throws CommandFailed {
        deletes = plan.getTerms().getLossesMap().values().stream().anyMatch(records -> records > 0);
        if (!output.json()) {
            streams().out().println(Plans.text(plan));
        }
        confirmation.require(streams(), erase ? "Erase them? This cannot be undone." : "Delete them?", "deleted");
    }

    private DeleteRecordsRequest request(WeirlogClient client) throws CommandFailed {
        var topic = client.admin().describeTopic(name);
        // The trash keeps no records that are deleted from an importing topic.
        var _ = Undo.warn(streams(), client, topic, erase);
        var request = DeleteRecordsRequest.newBuilder().setErase(erase);
        for (int partition : partitions.isEmpty()
                ? IntStream.range(0, topic.partitions().size()).boxed().toList()
                : partitions) {
            TopicCheck.partition(topic, partition);
            var one = request.addPartitionsBuilder().setTopic(name).setPartition(partition);
            before.offset().ifPresentOrElse(one::setOffset, one::getHighWatermarkBuilder);
        }
        return request.build();
    }

    private int tell(List<DeletedRecords> results) {
        var json = new JsonArray();
        int code = ExitCode.OK;
        for (var result : results) {
            var partition = new PartitionRef(name, result.getPartition());
            if (result.hasProblem()) {
                code = ExitCode.SOFTWARE;
                streams().report(partition + ": " + result.getProblem().getMessage());
                continue;
            }
            if (!output.json()) {
                streams().out().println(partition + " begins at " + result.getLogStartOffset());
            }
            var begins = Json.partition(partition);
            begins.addProperty("log_start_offset", result.getLogStartOffset());
            json.add(begins);
        }
        if (output.json()) {
            print(() -> "", () -> json);
        }
        return code;
    }
}
