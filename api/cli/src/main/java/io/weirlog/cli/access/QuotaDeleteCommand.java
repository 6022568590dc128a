package io.weirlog.cli.access;

import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.client.QuotaKey;
import java.util.EnumSet;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(name = "delete", description = "Delete all limits of a user or a client.")
final class QuotaDeleteCommand extends ClientCommand {
    @Mixin
    private final QuotaSubjectOptions subject = new QuotaSubjectOptions();

    @Override
    public Integer call() throws CommandFailed {
        var whose = subject.subject();
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            if (access.listQuotas().stream().noneMatch(quota -> quota.subject().equals(whose))) {
                throw new CommandFailed("there is no quota for " + QuotaSubjectOptions.text(whose));
            }
            access.alterQuota(whose, Map.of(), EnumSet.allOf(QuotaKey.class));
        }
        print(
                () -> "deleted the quota of " + QuotaSubjectOptions.text(whose),
                () -> Json.object("deleted", new JsonPrimitive(true)));
        return ExitCode.OK;
    }
}
