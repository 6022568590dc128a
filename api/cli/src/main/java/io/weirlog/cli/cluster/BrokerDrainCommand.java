package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.client.Admin;
import io.weirlog.client.StopCheck;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Polling;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "drain",
        description = "Move all partition leaders off a broker, for example before you stop it, and wait until they"
                + " have moved.")
final class BrokerDrainCommand extends ClientCommand {
    private static final Duration PAUSE = Duration.ofMillis(200);

    @Option(names = "--cancel", description = "Cancel a drain, so that the broker can lead partitions again.")
    private boolean cancel;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "60s",
            description = "How long to wait; default 60s.")
    private Duration timeout = Duration.ofSeconds(60);

    @Parameters(paramLabel = "ID", description = "The broker's node.id.")
    private int id;

    @Override
    public Integer call() throws CommandFailed {
        var broker = Converters.brokerId(id);
        try (var client = bootstrap.client()) {
            if (cancel) {
                client.admin().cancelDrain(broker);
                var after = client.admin().checkStop(broker);
                if (after.fenced()) {
                    print("broker " + id + " stays fenced until it is running and has caught up", "out of service");
                } else if (after.draining()) {
                    print("broker " + id + " stays drained until its next heartbeat reaches the controller", "drained");
                } else {
                    print("broker " + id + " is in service", "in service");
                }
                return ExitCode.OK;
            }
            // Check before draining whether a stop is safe, because a draining broker counts as stopped.
            var before = client.admin().checkStop(broker);
            client.admin().drainBroker(broker);
            awaitMoved(client.admin(), broker);
            print(
                    "broker " + id + " has given up its leaderships; " + BrokerDescribeCommand.verdict(before),
                    "drained");
        }
        return ExitCode.OK;
    }

    private void awaitMoved(Admin admin, BrokerId broker) throws CommandFailed {
        var polling = Polling.every(PAUSE, timeout);
        int told = -1;
        while (true) {
            StopCheck check = admin.checkStop(broker);
            if (check.fenced() || (check.draining() && check.leadershipsToMove() == 0)) {
                return;
            }
            if (polling.isOver()) {
                throw new CommandFailed(check.leadershipsToMove() + " leaderships have not moved within "
                        + timeout.toSeconds() + " s; the drain continues, use --cancel to stop it");
            }
            if (check.leadershipsToMove() != told && !output.json()) {
                told = check.leadershipsToMove();
                streams().err().println(told + " leaderships to move");
            }
            polling.pause();
        }
    }

    private void print(String text, String state) {
        print(() -> text, () -> {
            var json = new JsonObject();
            json.addProperty("broker_id", id);
            json.addProperty("state", state);
            return json;
        });
    }
}
