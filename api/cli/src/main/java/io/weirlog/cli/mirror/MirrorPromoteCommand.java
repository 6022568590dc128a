package io.weirlog.cli.mirror;

import io.weirlog.mirror.role.Promotion;
import io.weirlog.mirror.role.RoleChangeFailed;
import io.weirlog.mirror.site.Site;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "promote",
        description = {
            "Make a standby the primary, and open it to writers. Shows its plan, and asks for confirmation.",
            "The command first waits until the standby has all records of its demoted source. Otherwise it exits with 1, and changes nothing. If it fails later or is killed, repeat it."
        })
final class MirrorPromoteCommand extends RoleChangeCommand {
    @Option(
            names = "--force",
            description =
                    "Take the last checkpoint, and wait neither for the source nor for 'weirlog mirror run'. The source's newest records may be missing. In a demoted cluster, this undoes the demotion.")
    private boolean force;

    MirrorPromoteCommand() {
        super("Promote", "promoted");
    }

    @Override
    List<String> plan(Site site, Duration timeout) throws RoleChangeFailed {
        return new Promotion(site, force, timeout).plan();
    }

    @Override
    void run(Site site, Duration timeout, Consumer<String> notes) throws RoleChangeFailed {
        new Promotion(site, force, timeout).run(notes);
    }

    @Override
    String role() {
        return "primary";
    }
}
