package io.weirlog.cli.access;

import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.client.CapacityKey;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(
        name = "delete",
        description =
                "Delete all limits of a user, of a client, or of the topics whose names start" + " with a prefix.")
final class QuotaDeleteCommand extends ClientCommand {
    @Mixin
    private final QuotaSubjectOptions subject = new QuotaSubjectOptions();

    @Override
    public Integer call() throws CommandFailed {
        var topics = subject.topics();
        var rates = topics.isPresent() ? Optional.<QuotaSubject>empty() : Optional.of(subject.subject());
        var capacity = topics.or(() -> rates.flatMap(QuotaSubjectOptions::user));
        var whose = topics.isPresent()
                ? QuotaSubjectOptions.text(topics.get(), Optional.empty())
                : QuotaSubjectOptions.text(subject.subject());
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            var withRates = rates.filter(one -> access.listQuotas().stream()
                    .anyMatch(quota -> quota.subject().equals(one)));
            var withCapacity = capacity.filter(one -> access.listCapacityQuotas().stream()
                    .anyMatch(quota -> quota.subject().equals(one)));
            if (withRates.isEmpty() && withCapacity.isEmpty()) {
                throw new CommandFailed("there is no quota for " + whose);
            }
            withRates.ifPresent(one -> access.alterQuota(one, Map.of(), EnumSet.allOf(QuotaKey.class)));
            withRates
                    .filter(one -> access.listRequestPercentages().containsKey(one))
                    .ifPresent(one -> access.setRequestPercentage(one, OptionalDouble.empty()));
            withCapacity.ifPresent(one ->
                    access.alterCapacityQuota(one, Map.of(), EnumSet.allOf(CapacityKey.class), Optional.empty()));
        }
        print(() -> "deleted the quota of " + whose, () -> Json.object("deleted", new JsonPrimitive(true)));
        return ExitCode.OK;
    }
}
