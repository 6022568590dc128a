package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.client.CapacityKey;
import io.weirlog.client.CapacitySubject;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.server.config.Units;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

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

    @Option(names = "--write", paramLabel = "BYTES", description = "Bytes written per second, such as 10MB.")
    private Optional<String> write = Optional.empty();

    @Option(names = "--read", paramLabel = "BYTES", description = "Bytes read per second.")
    private Optional<String> read = Optional.empty();

    @Option(names = "--requests", paramLabel = "N", description = "Requests per second.")
    private Optional<Double> requests = Optional.empty();

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "How many partitions may be created per minute. With --topics, the option instead limits"
                    + " the total number of partitions.")
    private Optional<Double> partitions = Optional.empty();

    @Option(names = "--connections", paramLabel = "N", description = "Connections of a user at each broker.")
    private Optional<Long> connections = Optional.empty();

    @Option(
            names = "--stored",
            paramLabel = "BYTES",
            description =
                    "With --topics: how many bytes all replicas of the topics may store together," + " such as 50GB.")
    private Optional<String> stored = Optional.empty();

    @Option(
            names = "--schemas",
            paramLabel = "BYTES",
            description = "With --topics: how many bytes the schema registry may store for the subjects whose names"
                    + " start with the same prefix.")
    private Optional<String> schemas = Optional.empty();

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
        if (Stream.of(write, read, requests, connections).anyMatch(Optional::isPresent)) {
            throw new CommandFailed(
                    "with --topics, only --partitions, --stored and --schemas can be limited: set the others without --topics");
        }
        if (partitions.filter(count -> count != Math.rint(count)).isPresent()) {
            throw new CommandFailed(
                    "with --topics, --partitions takes a whole number, not " + partitions.orElseThrow());
        }
        var limits = new EnumMap<CapacityKey, Long>(CapacityKey.class);
        partitions.ifPresent(count -> limits.put(CapacityKey.PARTITIONS, count.longValue()));
        stored.ifPresent(text -> limits.put(CapacityKey.STORED_BYTES, Units.parseBytes(text)));
        schemas.ifPresent(text -> limits.put(CapacityKey.SCHEMA_BYTES, Units.parseBytes(text)));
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
        if (stored.isPresent() || schemas.isPresent()) {
            throw new CommandFailed((stored.isPresent() ? "--stored" : "--schemas")
                    + " needs --topics with the prefix of the topics, such as 'shop-*'");
        }
        if (connections.isPresent() && user.isEmpty()) {
            throw new CommandFailed("--connections needs --user or --default-user, without a client id");
        }
        var rates = rates();
        var capacity =
                connections.map(count -> Map.of(CapacityKey.CONNECTIONS, count)).orElse(Map.of());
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
        report(QuotaSubjectOptions.text(whose), new QuotaLimits(rates, capacity, Map.of()));
    }

    private void report(String whose, QuotaLimits limits) {
        print(() -> "limited " + whose + " to " + limits.text(), () -> Json.object("set", limits.json()));
    }

    private Map<QuotaKey, Double> rates() {
        var limits = new EnumMap<QuotaKey, Double>(QuotaKey.class);
        write.ifPresent(text -> limits.put(QuotaKey.BYTES_WRITTEN_PER_SECOND, (double) Units.parseBytes(text)));
        read.ifPresent(text -> limits.put(QuotaKey.BYTES_READ_PER_SECOND, (double) Units.parseBytes(text)));
        requests.ifPresent(count -> limits.put(QuotaKey.REQUESTS_PER_SECOND, count));
        partitions.ifPresent(count -> limits.put(QuotaKey.PARTITIONS_CREATED_PER_MINUTE, count));
        return limits;
    }
}
