package io.weirlog.cli.mirror;

import io.weirlog.cli.support.SourceOption;
import io.weirlog.client.WeirlogClient;
import io.weirlog.mirror.role.Failback;
import io.weirlog.mirror.role.RoleChangeFailed;
import io.weirlog.mirror.site.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "failback",
        description = {
            "Make a former primary fit to be the standby after a failover. Shows its plan, and asks for confirmation.",
            "The command demotes the cluster of --bootstrap-server. It moves the records that only this cluster has into topics of the primary, which --from names, and puts the delayed jobs that the primary lacks. The mirror then copies again. Both logins must be administrators. If the command fails or is killed, repeat it."
        })
final class MirrorFailbackCommand extends RoleChangeCommand {
    @Mixin
    private final SourceOption from = new SourceOption();

    @Option(
            names = "--without-broker",
            paramLabel = "ID",
            split = ",",
            description =
                    "Go on although this broker of the former primary does not answer, as with 'weirlog mirror demote'.")
    private List<Integer> stoppedBrokers = new ArrayList<>();

    private @Nullable WeirlogClient primary;

    MirrorFailbackCommand() {
        super("Fail back", "failed back");
    }

    @Override
    List<String> plan(Site site, Duration timeout) throws RoleChangeFailed {
        return failback(site, timeout).plan();
    }

    @Override
    void run(Site site, Duration timeout, Consumer<String> notes) throws RoleChangeFailed {
        failback(site, timeout).run(notes);
    }

    private Failback failback(Site site, Duration timeout) {
        if (primary == null) {
            primary = from.client(
                    builder -> builder.sameCluster(true).maxMessageBytes(MirrorRunCommand.MESSAGE_BYTES_MAX));
        }
        return new Failback(site, MirrorStatusCommand.reached(primary), timeout, Set.copyOf(stoppedBrokers));
    }

    @Override
    void ended() {
        if (primary != null) {
            primary.close();
        }
    }

    @Override
    String role() {
        return "demoted";
    }
}
