package io.weirlog.cli.cluster;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.LiveLine;
import io.weirlog.cli.topic.ReassignOptions;
import io.weirlog.client.Calls;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.Polling;
import io.weirlog.server.Uuids;
import io.weirlog.v1.AlterRebalanceRequest;
import io.weirlog.v1.BalanceServiceGrpc;
import io.weirlog.v1.DescribeRebalanceRequest;
import io.weirlog.v1.PlanRebalanceRequest;
import io.weirlog.v1.Rebalance;
import io.weirlog.v1.RebalanceAction;
import io.weirlog.v1.RebalanceState;
import io.weirlog.v1.StartRebalanceRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "rebalance",
        description = {
            "Even out replicas, leaders, bytes and traffic over the brokers and their disks. Shows the"
                    + " plan, asks for confirmation, and reports progress.",
            "The cluster itself carries out the plan, so the rebalance continues after this command ends."
        })
final class ClusterRebalanceCommand extends ClientCommand {
    private static final Duration LOOK_AGAIN = Duration.ofMillis(500);
    private static final Duration REPORT_AGAIN = Duration.ofSeconds(5);
    private static final Set<RebalanceState> ACTIVE =
            Set.of(RebalanceState.REBALANCE_STATE_RUNNING, RebalanceState.REBALANCE_STATE_PAUSED);
    private static final String CONTINUES =
            "; the rebalance continues: use --attach to watch it, or --cancel to stop it";

    @Mixin
    private final ReassignOptions options = new ReassignOptions();

    @Option(
            names = "--remove",
            paramLabel = "ID",
            split = ",",
            description = "Cordon these brokers and move all replicas off them.")
    private List<Integer> remove = new ArrayList<>();

    @Option(names = "--status", description = "Show the running rebalance, or the last one.")
    private boolean status;

    @Option(names = "--attach", description = "Watch the running rebalance to its end.")
    private boolean attach;

    @Option(names = "--pause", description = "Start no further moves. Moves that have already begun will finish.")
    private boolean pause;

    @Option(names = "--resume", description = "Continue a paused rebalance.")
    private boolean resume;

    @Option(names = "--cancel", description = "End the rebalance and cancel its running moves.")
    private boolean cancel;

    @Override
    public Integer call() throws CommandFailed {
        boolean plans = !remove.isEmpty() || options.dryRun();
        if (Collections.frequency(List.of(plans, status, attach, pause, resume, cancel), true) > 1) {
            throw usageError(
                    "--status, --attach, --pause, --resume and --cancel exclude each other, --remove and --dry-run");
        }
        if (remove.stream().anyMatch(id -> id < 0)) {
            throw usageError("--remove takes broker ids, which start at 0, not " + Collections.min(remove));
        }
        try (var client = bootstrap.client()) {
            var calls = client.calls();
            if (pause) {
                alter(calls, RebalanceAction.REBALANCE_ACTION_PAUSE);
                say("paused: moves in flight still finish", "paused");
            } else if (resume) {
                alter(calls, RebalanceAction.REBALANCE_ACTION_RESUME);
                say("resumed", "running");
            } else if (cancel) {
                alter(calls, RebalanceAction.REBALANCE_ACTION_CANCEL);
                say("cancelled: finished moves and cordons stay", "cancelled");
            } else if (status || attach) {
                describe(calls);
            } else {
                run(calls);
            }
        }
        return ExitCode.OK;
    }

    private static void alter(Calls calls, RebalanceAction action) {
        var request = AlterRebalanceRequest.newBuilder().setAction(action).setRequestId(Uuids.bytes(UUID.randomUUID()));
        calls.call(BalanceServiceGrpc.getAlterRebalanceMethod(), request.build());
    }

    /// Returns the active rebalance, or else the last one, as the answering broker knows it.
    private static Optional<Rebalance> latest(Calls calls) {
        var answer = calls.call(
                BalanceServiceGrpc.getDescribeRebalanceMethod(), DescribeRebalanceRequest.getDefaultInstance());
        return answer.hasRebalance() ? Optional.of(answer.getRebalance()) : Optional.empty();
    }

    private void describe(Calls calls) throws CommandFailed {
        var last = latest(calls);
        if (last.isEmpty()) {
            say("there has been no rebalance", "none");
        } else if (attach) {
            watch(calls, last.get().getId());
        } else {
            print(() -> RebalanceOutput.text(last.get()), () -> RebalanceOutput.json(last.get()));
        }
    }

    private void run(Calls calls) throws CommandFailed {
        var planning = PlanRebalanceRequest.newBuilder().addAllRemovedBrokerIds(remove);
        var plan = calls.call(BalanceServiceGrpc.getPlanRebalanceMethod(), planning.build());
        if (!output.json() || options.dryRun()) {
            print(() -> RebalanceOutput.text(plan), () -> RebalanceOutput.json(plan));
        }
        if (options.dryRun()) {
            return;
        }
        // A removal starts even with an empty plan: it must leave its brokers cordoned and empty, or fail.
        if (RebalanceOutput.isEmpty(plan) && remove.isEmpty()) {
            say("no rebalance was started", "nothing to move");
            return;
        }
        options.confirmation().require(streams(), "Rebalance?", "moved");
        var start = StartRebalanceRequest.newBuilder()
                .setRequestId(Uuids.bytes(UUID.randomUUID()))
                .addAllRemovedBrokerIds(remove);
        long id = calls.call(BalanceServiceGrpc.getStartRebalanceMethod(), start.build())
                .getMetadataIndex();
        if (options.waits()) {
            watch(calls, id);
        } else {
            say("started: use --status or --attach to follow it", "running");
        }
    }

    private void watch(Calls calls, long id) throws CommandFailed {
        try (var line = new LiveLine(streams())) {
            for (var polling = Polling.every(LOOK_AGAIN, options.timeout()); !polling.isOver(); polling.pause()) {
                // The answering broker may not know the rebalance yet.
                var known = latest(calls).filter(last -> last.getId() >= id);
                if (known.isPresent()) {
                    var last = known.get();
                    if (!ACTIVE.contains(last.getState()) || last.getId() != id) {
                        line.clear();
                        finish(last, id);
                        return;
                    }
                    line.tell(System.nanoTime(), () -> RebalanceOutput.line(last));
                    if (!streams().terminal() && !output.json() && polling.isTimeToReport(REPORT_AGAIN)) {
                        streams().err().println(ErrorLines.oneLine(RebalanceOutput.line(last)));
                    }
                }
            }
        } catch (WeirlogException e) {
            throw new CommandFailed(ErrorLines.describe(e) + CONTINUES, e);
        }
        throw new CommandFailed("not finished within " + options.timeout().toSeconds() + " s" + CONTINUES);
    }

    private void finish(Rebalance last, long id) throws CommandFailed {
        if (last.getId() != id) {
            throw new CommandFailed("the rebalance has ended, and another one has begun: see --status");
        }
        if (last.getState() != RebalanceState.REBALANCE_STATE_DONE) {
            throw new CommandFailed(RebalanceOutput.line(last));
        }
        print(() -> RebalanceOutput.line(last), () -> RebalanceOutput.json(last));
    }

    private void say(String text, String state) {
        print(() -> text, () -> Json.object("state", state));
    }
}
