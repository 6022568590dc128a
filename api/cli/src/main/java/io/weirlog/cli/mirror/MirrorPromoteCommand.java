package io.weirlog.cli.mirror;

import io.weirlog.mirror.role.Promotion;
import io.weirlog.mirror.role.Rehearsal;
import io.weirlog.mirror.role.Remedies;
import io.weirlog.mirror.role.RoleChangeFailed;
import io.weirlog.mirror.site.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "promote",
        description = {
            "Make a standby the primary, and open it to writers. Shows its plan, and asks for confirmation.",
            "The command first waits until the standby has all records of its demoted source. Otherwise it exits with 1, and changes nothing. If it fails later or is killed, repeat it.",
            "It also exits with 1 if the topics are open, but something was not taken over, such as delayed jobs or a queue. It then says what to do."
        })
final class MirrorPromoteCommand extends RoleChangeCommand {
    @Option(
            names = "--force",
            description =
                    "Take the last checkpoint, and wait neither for the source nor for 'weirlog mirror run'. The source's newest records may be missing. In a demoted cluster, this undoes the demotion. A rehearsal is ended first.")
    private boolean force;

    @Option(
            names = "--rehearse",
            description =
                    "Act as after a failover, but serve only the clients that ask for a rehearsal. The primary notices nothing. Nothing is copied until 'weirlog mirror demote' ends the rehearsal, and discards all that it has written.")
    private boolean rehearse;

    @Option(
            names = "--put-jobs",
            paramLabel = "TOPIC",
            description =
                    "Put the delayed jobs of this topic into the open topic with the same name, although that is not its copy; may be repeated.")
    private List<String> namesakes = new ArrayList<>();

    @Option(
            names = "--accept-loss",
            description =
                    "Drop the delayed jobs that cannot be put, and give up the queues that cannot be set up. Otherwise the promotion stays unfinished, and keeps them for a repetition.")
    private boolean acceptLoss;

    MirrorPromoteCommand() {
        super("Promote", "promoted");
    }

    private Promotion promotion(Site site, Duration timeout) {
        return new Promotion(site, force, timeout, remedies());
    }

    private Rehearsal rehearsal(Site site, Duration timeout) {
        return new Rehearsal(site, timeout, remedies());
    }

    private Remedies remedies() {
        return new Remedies(new TreeSet<>(namesakes), acceptLoss);
    }

    @Override
    void check() {
        if (force && rehearse) {
            throw usageError("--rehearse and --force exclude each other: a rehearsal never waits for the source");
        }
    }

    @Override
    Words words() {
        return rehearse ? new Words("Rehearse a failover in", "began a rehearsal in") : super.words();
    }

    @Override
    List<String> plan(Site site, Duration timeout) throws RoleChangeFailed {
        return rehearse
                ? rehearsal(site, timeout).plan()
                : promotion(site, timeout).plan();
    }

    @Override
    void run(Site site, Duration timeout, Consumer<String> notes) throws RoleChangeFailed {
        if (rehearse) {
            rehearsal(site, timeout).run(notes);
        } else {
            promotion(site, timeout).run(notes);
        }
    }

    @Override
    String role() {
        return rehearse ? "rehearsing" : "primary";
    }
}
