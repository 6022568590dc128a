package io.weirlog.cli.access;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.client.CapacityKey;
import io.weirlog.client.QuotaKey;
import io.weirlog.server.config.Units;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// The options that give the limits of a quota.
final class QuotaFlags {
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

    QuotaLimits ofTopics() throws CommandFailed {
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
        return new QuotaLimits(Map.of(), limits, Map.of());
    }

    QuotaLimits ofClients() throws CommandFailed {
        if (stored.isPresent() || schemas.isPresent()) {
            throw new CommandFailed((stored.isPresent() ? "--stored" : "--schemas")
                    + " needs --topics with the prefix of the topics, such as 'shop-*'");
        }
        var limits = new EnumMap<QuotaKey, Double>(QuotaKey.class);
        write.ifPresent(text -> limits.put(QuotaKey.BYTES_WRITTEN_PER_SECOND, (double) Units.parseBytes(text)));
        read.ifPresent(text -> limits.put(QuotaKey.BYTES_READ_PER_SECOND, (double) Units.parseBytes(text)));
        requests.ifPresent(count -> limits.put(QuotaKey.REQUESTS_PER_SECOND, count));
        partitions.ifPresent(count -> limits.put(QuotaKey.PARTITIONS_CREATED_PER_MINUTE, count));
        var capacity = connections.map(count -> Map.of(CapacityKey.CONNECTIONS, count));
        return new QuotaLimits(limits, capacity.orElse(Map.of()), Map.of());
    }
}
