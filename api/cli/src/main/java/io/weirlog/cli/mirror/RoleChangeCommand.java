package io.weirlog.cli.mirror;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import io.weirlog.common.SafeText;
import io.weirlog.mirror.role.MirrorStatus;
import io.weirlog.mirror.role.RoleChangeFailed;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.config.Units;
import io.weirlog.server.request.ProblemException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// What `demote`, `promote` and `failback` share: they show a plan, ask, and report their waits.
abstract class RoleChangeCommand extends ClientCommand {
    private static final Duration REQUEST_MAX = Duration.ofSeconds(30);
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(1);

    @Option(names = "--timeout", paramLabel = "DURATION", description = "The limit of each wait; default 1m.")
    private Duration timeout = Duration.ofMinutes(1);

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    private final String verb;

    private final String done;

    /// @param verb begins the question
    /// @param done its participle
    RoleChangeCommand(String verb, String done) {
        this.verb = verb;
        this.done = done;
    }

    /// The words before "the cluster", in the question and in the last line.
    record Words(String question, String result) {}

    Words words() {
        return new Words(verb, done);
    }

    /// Refuses options that do not fit together.
    void check() {}

    abstract List<String> plan(Site site, Duration timeout) throws RoleChangeFailed;

    abstract void run(Site site, Duration timeout, Consumer<String> notes) throws RoleChangeFailed;

    /// Returns the role after [#run], as `status` names it.
    abstract String role();

    /// Releases what [#plan] has opened.
    void ended() {}

    @Override
    public final Integer call() throws CommandFailed {
        if (timeout.compareTo(TIMEOUT_MIN) < 0) {
            throw usageError("--timeout must be at least " + Units.showDuration(TIMEOUT_MIN));
        }
        check();
        var requestTimeout = Collections.min(List.of(timeout, REQUEST_MAX));
        try (var client = bootstrap.siteClient(builder ->
                builder.requestTimeout(requestTimeout).maxMessageBytes(MirrorRunCommand.MESSAGE_BYTES_MAX))) {
            var site = MirrorStatusCommand.reached(client);
            var plan = plan(site, timeout);
            if (plan.isEmpty()) {
                var role = MirrorStatus.read(site, timeout).role();
                print(() -> "nothing to do: the cluster's role is " + role, () -> json(role, plan, List.of()));
                return ExitCode.OK;
            }
            var shown = output.json() ? streams().err() : streams().out();
            plan.forEach(sentence -> shown.println(ErrorLines.oneLine(sentence)));
            streams().out().flush();
            confirmation.require(
                    streams(), words().question() + " the cluster at " + bootstrap.addresses() + "?", done);
            var notes = new ArrayList<String>();
            run(site, timeout, note -> {
                notes.add(note);
                streams().report(note);
            });
            print(
                    () -> words().result() + " the cluster at " + SafeText.of(bootstrap.addresses()),
                    () -> json(role(), plan, notes));
            return ExitCode.OK;
        } catch (RoleChangeFailed | ProblemException e) {
            throw new CommandFailed(String.valueOf(e.getMessage()), e);
        } finally {
            ended();
        }
    }

    private static JsonObject json(String role, List<String> plan, List<String> notes) {
        var json = Json.object("role", role);
        json.addProperty("changed", !plan.isEmpty());
        json.add("plan", Json.strings(plan));
        json.add("notes", Json.strings(notes));
        return json;
    }
}
