package io.weirlog.cli.mirror;

import io.weirlog.mirror.role.Demotion;
import io.weirlog.mirror.role.Rehearsal;
import io.weirlog.mirror.role.RoleChangeFailed;
import io.weirlog.mirror.site.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "demote",
        description = {
            "Close a cluster to writers, so that it can become a standby. Shows its plan, and asks for confirmation.",
            "The command pauses the queues, closes the topics and the schema registry, and waits for open transactions. If it fails or is killed, repeat it. 'weirlog mirror promote --force' undoes it.",
            "During a rehearsal, the command ends that, and discards all that the rehearsal has written."
        })
final class MirrorDemoteCommand extends RoleChangeCommand {
    @Option(
            names = "--without-broker",
            paramLabel = "ID",
            split = ",",
            description =
                    "Go on although this broker does not answer. Make sure that it is stopped, or that no program uses it: a switch would lose the delayed jobs that it still accepts.")
    private List<Integer> stoppedBrokers = new ArrayList<>();

    private boolean endsRehearsal;

    MirrorDemoteCommand() {
        super("Demote", "demoted");
    }

    @Override
    List<String> plan(Site site, Duration timeout) throws RoleChangeFailed {
        endsRehearsal = Rehearsal.isOn(site);
        return new Demotion(site, timeout, Set.copyOf(stoppedBrokers)).plan();
    }

    @Override
    Words words() {
        return endsRehearsal ? new Words("End the rehearsal in", "ended the rehearsal in") : super.words();
    }

    @Override
    void run(Site site, Duration timeout, Consumer<String> notes) throws RoleChangeFailed {
        new Demotion(site, timeout, Set.copyOf(stoppedBrokers)).run(notes);
    }

    @Override
    String role() {
        return endsRehearsal ? "standby" : "demoted";
    }
}
