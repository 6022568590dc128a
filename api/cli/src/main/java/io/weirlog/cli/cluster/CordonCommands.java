package io.weirlog.cli.cluster;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Json;
import io.weirlog.client.Disks;
import io.weirlog.common.BrokerId;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

/// `cordon` and `uncordon`, of brokers and of disks.
final class CordonCommands {
    private CordonCommands() {}

    abstract static class OfBroker extends ClientCommand {
        @Parameters(paramLabel = "ID", description = "The broker's node.id.")
        private int id;

        /// Returns the new state in words.
        abstract String change(Disks disks, BrokerId broker);

        @Override
        public Integer call() {
            try (var client = bootstrap.client()) {
                var state = change(client.disks(), Converters.brokerId(id));
                print(() -> "broker " + id + " is " + state, () -> Json.object("state", state));
            }
            return ExitCode.OK;
        }
    }

    @Command(
            name = "cordon",
            description = "Keep new replicas off a broker. The broker keeps its existing replicas,"
                    + " and goes on leading its partitions.")
    static final class CordonBroker extends OfBroker {
        @Override
        String change(Disks disks, BrokerId broker) {
            disks.cordon(broker);
            return "cordoned";
        }
    }

    @Command(name = "uncordon", description = "Let a cordoned broker get new replicas again.")
    static final class UncordonBroker extends OfBroker {
        @Override
        String change(Disks disks, BrokerId broker) {
            disks.uncordon(broker);
            return disks.cordonedBrokers().contains(broker)
                    ? "still cordoned, because all its disks are"
                    : "uncordoned";
        }
    }

    abstract static class OfDisk extends ClientCommand {
        @Parameters(index = "0", paramLabel = "BROKER", description = "The broker's node.id.")
        private int id;

        @Parameters(index = "1", paramLabel = "DIRECTORY", description = "The data directory: its path or its id.")
        private String directory = "";

        /// Returns the new state in words.
        abstract String change(Disks disks, BrokerId broker, String name);

        @Override
        public Integer call() {
            try (var client = bootstrap.client()) {
                var state = change(client.disks(), Converters.brokerId(id), directory);
                print(() -> directory + " of broker " + id + " is " + state, () -> Json.object("state", state));
            }
            return ExitCode.OK;
        }
    }

    @Command(
            name = "cordon",
            description = "Keep new replicas off a disk. The disk keeps its existing replicas. If the disk is being"
                    + " evacuated, the evacuation stops.")
    static final class CordonDisk extends OfDisk {
        @Override
        String change(Disks disks, BrokerId broker, String name) {
            disks.cordon(broker, name);
            return "cordoned";
        }
    }

    @Command(name = "uncordon", description = "Let a cordoned or evacuated disk get new replicas again.")
    static final class UncordonDisk extends OfDisk {
        @Override
        String change(Disks disks, BrokerId broker, String name) {
            disks.uncordon(broker, name);
            return "uncordoned";
        }
    }
}
