package io.weirlog.cli.topic;

import io.grpc.Status;
import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.BootstrapOption;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.SilentBrokers;
import io.weirlog.cli.support.TopicCheck;
import io.weirlog.client.Admin;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.SkippedRange;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "skip-lost",
        description = {
            "Skip damaged records of which no replica has a good copy. Asks for confirmation.",
            "`weirlog explain` shows the offsets of such records. Exits with 1 if there is nothing to skip."
        })
final class TopicSkipLostCommand extends BaseCommand {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption();

    @Parameters(paramLabel = "NAME", description = "The name of the topic.")
    private String name = "";

    @Option(names = "--partition", required = true, paramLabel = "N", description = "The damaged partition.")
    private int partition;

    @Option(names = "--first", required = true, paramLabel = "OFFSET", description = "The first offset to skip.")
    private long first;

    @Option(
            names = "--last",
            required = true,
            paramLabel = "OFFSET",
            description = "The last offset to skip. Intact records in the range are kept.")
    private long last;

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            TopicCheck.require(client, name, Optional.of(partition));
            var wanted = new PartitionRef(name, partition);
            var where = wanted + " from offset " + first + " to " + last;
            confirmation.require(streams(), "Permanently skip the lost records of " + where + "?", "skipped");
            var silent = new ArrayList<Integer>();
            var skipped = skip(client.admin(), wanted, broker -> silent.add(broker.value()));
            if (!silent.isEmpty()) {
                streams()
                        .report("brokers " + silent
                                + " did not answer, and may have skipped nothing: repeat the command"
                                + " if `weirlog explain cluster` names the records again"
                                + SilentBrokers.contacts(client, silent));
            }
            if (skipped.isEmpty()) {
                throw new CommandFailed("no replica has lost records within " + where);
            }
            skipped.forEach(range -> streams()
                    .out()
                    .println("broker " + range.broker() + " skips the offsets " + range.firstOffset() + " to "
                            + range.lastOffset() + " of " + wanted));
            return ExitCode.OK;
        }
    }

    private List<SkippedRange> skip(Admin admin, PartitionRef wanted, Consumer<BrokerId> silent) throws CommandFailed {
        try {
            return admin.skipLostRecords(wanted, first, last, silent);
        } catch (WeirlogException e) {
            if (e.code() != Status.Code.DEADLINE_EXCEEDED && e.code() != Status.Code.UNAVAILABLE) {
                throw e;
            }
            throw new CommandFailed(
                    "the records may have been skipped, so repeat the command only if `weirlog explain cluster` still"
                            + " names them: " + e.getMessage(),
                    e);
        }
    }
}
