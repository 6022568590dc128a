package io.weirlog.cli.access;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Plans;
import io.weirlog.v1.DeleteUserRequest;
import io.weirlog.v1.PlanTone;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = {
            "Delete a user and all of its tokens, and revoke its roles.",
            "Access rules and quotas for that name remain; see `acl remove --all`."
        })
final class UserDeleteCommand extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The user's name.")
    private String name = "";

    @Mixin
    private final AclChange change = new AclChange();

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            // Count the rules first: users who delete themselves can make no further requests.
            int rules = access.listRules(Optional.of(name)).size();
            var planned = DeleteUserRequest.newBuilder().setName(name).setForce(true);
            new Plans(client.calls(), streams())
                    .preview(planned.build()).getPartsList().stream()
                            .filter(part -> part.getTone() == PlanTone.PLAN_TONE_WARNING)
                            .forEach(part -> streams().report(part.getText()));
            change.make(streams(), force -> access.deleteUser(name, force));
            var left = rules == 0 ? "" : "; access rules that remain for that name: " + rules;
            print(() -> "deleted user " + ErrorLines.oneLine(name) + left, () -> {
                var json = new JsonObject();
                json.addProperty("deleted", name);
                json.addProperty("rules_left", rules);
                return json;
            });
        }
        return ExitCode.OK;
    }
}
