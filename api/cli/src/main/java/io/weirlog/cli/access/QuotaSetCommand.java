package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.client.CapacitySubject;
import io.weirlog.client.QuotaSubject;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(
        name = "set",
        description = {
            "Set a quota for a user, for a client, or for the topics whose names start with a prefix. A quota for a"
                    + " user or a client applies at each broker separately. A quota for topics applies to the whole"
                    + " cluster.",
            "With --topics, --user names the owner of the topics.",
            "Limits that you do not specify stay unchanged."
        })
final class QuotaSetCommand extends ClientCommand {
    @Mixin
    private final QuotaSubjectOptions subject = new QuotaSubjectOptions();

    @Mixin
    private final QuotaFlags flags = new QuotaFlags();

    @Override
    public Integer call() throws CommandFailed {
        var topics = subject.topics();
        if (topics.isPresent()) {
            limitTopics(topics.get());
        } else {
            limitClients(subject.subject());
        }
        return ExitCode.OK;
    }

    private void limitTopics(CapacitySubject topics) throws CommandFailed {
        var limits = flags.ofTopics().capacity();
        if (limits.isEmpty()) {
            throw new CommandFailed("nothing to limit: give --partitions, --stored or --schemas");
        }
        try (var client = bootstrap.client()) {
            client.admin().access().alterCapacityQuota(topics, limits, Set.of(), subject.owner());
        }
        report(QuotaSubjectOptions.text(topics, subject.owner()), new QuotaLimits(Map.of(), limits, Map.of()));
    }

    private void limitClients(QuotaSubject whose) throws CommandFailed {
        var user = QuotaSubjectOptions.user(whose);
        var limits = flags.ofClients();
        var rates = limits.rates();
        var capacity = limits.capacity();
        if (!capacity.isEmpty() && user.isEmpty()) {
            throw new CommandFailed("--connections needs --user or --default-user, without a client id");
        }
        if (rates.isEmpty() && capacity.isEmpty()) {
            throw new CommandFailed(
                    "nothing to limit: give --write, --read, --requests, --partitions or --connections");
        }
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            if (!capacity.isEmpty()) {
                access.alterCapacityQuota(user.orElseThrow(), capacity, Set.of(), Optional.empty());
            }
            if (!rates.isEmpty()) {
                access.alterQuota(whose, rates, Set.of());
            }
        }
        report(QuotaSubjectOptions.text(whose), limits);
    }

    private void report(String whose, QuotaLimits limits) {
        print(() -> "limited " + whose + " to " + limits.text(), () -> Json.object("set", limits.json()));
    }
}
