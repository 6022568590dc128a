package io.weirlog.cli.setup;

import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.server.config.NodeKeys;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(
        name = "pack",
        description = "Print the bundle of the node on this machine, with its secrets, for cluster init --rebuild.")
public final class ClusterPackCommand extends BaseCommand {
    private static final Path SERVICE_DATA = Path.of("/var/lib/weirlog");

    @Option(
            names = "--from",
            paramLabel = "DIR",
            description = "The directory into which the bundle was unpacked; default /etc/weirlog.")
    private Path path = Path.of("/etc/weirlog");

    @Override
    public Integer call() throws IOException, CommandFailed {
        if (streams().shown()) {
            throw usageError("a bundle holds secrets: send it to weirlog cluster init --rebuild, not to a terminal");
        }
        try {
            streams()
                    .out()
                    .print(SetupJson.write(
                            Bundle.FORMAT, read(path.toAbsolutePath().normalize())));
        } catch (AccessDeniedException e) {
            throw new CommandFailed("cannot read " + e.getFile() + ": run this command with sudo", e);
        }
        return ExitCode.OK;
    }

    private static Bundle read(Path home) throws IOException, CommandFailed {
        var secrets = home.resolve(NodeFolder.SECRETS);
        var file = home.resolve(NodeFolder.CONFIG);
        if (Files.notExists(secrets) || Files.notExists(file)) {
            throw new CommandFailed(home + " holds no node from a bundle: give the node's directory with --from");
        }
        var settings = new TreeMap<String, String>();
        var files = new TreeMap<String, String>();
        for (var setting : NodeFolder.settingsIn(file).entrySet()) {
            var secret = secrets.resolve(setting.getKey());
            if (Files.exists(secret) && setting.getValue().endsWith("/" + home.relativize(secret))) {
                files.put(setting.getKey(), SetupJson.encode(Files.readAllBytes(secret)));
            } else {
                settings.put(setting.getKey(), setting.getValue());
            }
        }
        // These come from the way in which this node was installed, and would be wrong for one that is installed
        // otherwise.
        for (var usual : List.of(SERVICE_DATA, home.resolve("data"), home)) {
            settings.remove(NodeKeys.DATA_DIR.name(), usual.toString());
        }
        return new Bundle(settings, files);
    }
}
