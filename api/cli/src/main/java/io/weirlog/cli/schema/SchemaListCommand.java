package io.weirlog.cli.schema;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.v1.ListSchemaVersionsRequest;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "list", description = "List the subjects with their latest versions, or all versions of one subject.")
final class SchemaListCommand extends ClientCommand {
    @Parameters(paramLabel = "SUBJECT", arity = "0..1", description = "The subject whose versions to list.")
    private Optional<String> subject = Optional.empty();

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only subjects that begin with this text.")
    private String prefix = "";

    @Option(names = "--deleted", description = "List all versions, including soft-deleted ones.")
    private boolean deleted;

    @Override
    public Integer call() {
        if (subject.isPresent() && !prefix.isEmpty()) {
            throw usageError("--prefix cannot be used with a subject");
        }
        var request = ListSchemaVersionsRequest.newBuilder()
                .setIncludeDeleted(deleted)
                .setLatestOnly(subject.isEmpty() && !deleted);
        subject.ifPresentOrElse(request::setSubject, () -> request.setSubjectPrefix(prefix));
        try (var client = bootstrap.client()) {
            var versions = client.schemas().versions(request.build());
            print(
                    () -> versions.isEmpty() ? "no subjects" : SchemaTexts.VERSIONS.table(versions),
                    () -> SchemaTexts.VERSIONS.array(versions));
        }
        return ExitCode.OK;
    }
}
