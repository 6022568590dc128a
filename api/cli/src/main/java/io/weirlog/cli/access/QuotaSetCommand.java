package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.client.QuotaKey;
import io.weirlog.server.config.Units;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "set",
        description = {
            "Set the per-broker quota of a user or a client.",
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

    @Option(names = "--partitions", paramLabel = "N", description = "Partitions created per minute.")
    private Optional<Double> partitions = Optional.empty();

    @Override
    public Integer call() throws CommandFailed {
        var whose = subject.subject();
        var limits = limits();
        if (limits.isEmpty()) {
            throw new CommandFailed("nothing to limit: give --write, --read, --requests or --partitions");
        }
        try (var client = bootstrap.client()) {
            client.admin().access().alterQuota(whose, limits, Set.of());
        }
        print(
                () -> "limited " + QuotaSubjectOptions.text(whose) + " to " + QuotaListCommand.text(limits),
                () -> Json.object("set", QuotaListCommand.json(limits)));
        return ExitCode.OK;
    }

    private Map<QuotaKey, Double> limits() {
        var limits = new EnumMap<QuotaKey, Double>(QuotaKey.class);
        write.ifPresent(text -> limits.put(QuotaKey.BYTES_WRITTEN_PER_SECOND, (double) Units.parseBytes(text)));
        read.ifPresent(text -> limits.put(QuotaKey.BYTES_READ_PER_SECOND, (double) Units.parseBytes(text)));
        requests.ifPresent(count -> limits.put(QuotaKey.REQUESTS_PER_SECOND, count));
        partitions.ifPresent(count -> limits.put(QuotaKey.PARTITIONS_CREATED_PER_MINUTE, count));
        return limits;
    }
}
