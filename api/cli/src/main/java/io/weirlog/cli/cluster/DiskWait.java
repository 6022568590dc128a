package io.weirlog.cli.cluster;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.SilentBrokers;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.DiskDescription;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The options and the progress lines of the commands that wait for moves between disks.
final class DiskWait {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration REPORT_AGAIN = Duration.ofSeconds(5);

    @Option(names = "--no-wait", description = "Start moving, and exit without waiting for the end.")
    private boolean noWait;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "How long the command waits for the replicas to move. The moves continue even after this"
                    + " time. By default it waits until they finish.")
    private Duration timeout = Duration.ofDays(365);

    @FunctionalInterface
    interface Remainder {
        /// Describes the remaining work, or returns empty if there is none.
        Optional<String> of(List<DiskDescription> disks) throws CommandFailed;
    }

    static List<DiskDescription> disksOf(WeirlogClient client, BrokerId broker) {
        return client.disks().list().stream()
                .filter(disk -> disk.broker().equals(broker))
                .toList();
    }

    /// Waits until no work remains. The wait survives a restart of the broker, as long as another broker answers.
    ///
    /// @return false with `--no-wait`
    boolean until(Streams streams, WeirlogClient client, BrokerId broker, Remainder remainder) throws CommandFailed {
        var polling = Polling.every(PAUSE, timeout);
        while (!noWait) {
            polling.pause();
            var disks = disksOf(client, broker);
            var left = disks.isEmpty() ? Optional.of("broker " + broker + " does not answer") : remainder.of(disks);
            if (left.isEmpty()) {
                return true;
            }
            if (polling.isOver()) {
                throw new CommandFailed("not finished in time, and the broker continues: " + left.get()
                        + contact(client, broker, disks));
            }
            if (polling.isTimeToReport(REPORT_AGAIN)) {
                streams.report(left.get() + contact(client, broker, disks));
            }
        }
        return false;
    }

    private static String contact(WeirlogClient client, BrokerId broker, List<DiskDescription> disks) {
        return disks.isEmpty() ? SilentBrokers.contacts(client, List.of(broker.value())) : "";
    }
}
