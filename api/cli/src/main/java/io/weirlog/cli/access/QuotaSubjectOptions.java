package io.weirlog.cli.access;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.client.QuotaSubject;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The options that name the user or client of a quota.
final class QuotaSubjectOptions {
    @Option(names = "--user", paramLabel = "NAME", description = "A user.")
    private Optional<String> user = Optional.empty();

    @Option(names = "--default-user", description = "Each user without a quota of their own.")
    private boolean defaultUser;

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            description = "A client id; with a user, only that user's clients.")
    private Optional<String> clientId = Optional.empty();

    @Option(names = "--default-client-id", description = "Each client id without a quota of its own.")
    private boolean defaultClientId;

    QuotaSubject subject() throws CommandFailed {
        var subject = new QuotaSubject(part("user", user, defaultUser), part("client-id", clientId, defaultClientId));
        if (subject.user().isEmpty() && subject.clientId().isEmpty()) {
            throw new CommandFailed("specify --user, --client-id, or both");
        }
        return subject;
    }

    private static Optional<QuotaSubject.Part> part(String option, Optional<String> name, boolean byDefault)
            throws CommandFailed {
        if (name.isPresent() && byDefault) {
            throw new CommandFailed("give either --" + option + " or --default-" + option);
        }
        return byDefault ? Optional.of(QuotaSubject.Part.DEFAULT) : name.map(QuotaSubject.Part::named);
    }

    /// For people: "user ann, each client id".
    static String text(QuotaSubject subject) {
        var user = subject.user()
                .map(part -> part.name().map(name -> "user " + name).orElse("each user"));
        var clientId = subject.clientId()
                .map(part -> part.name().map(name -> "client id " + name).orElse("each client id"));
        return ErrorLines.oneLine(
                user.isPresent() && clientId.isPresent()
                        ? user.get() + ", " + clientId.get()
                        : user.or(() -> clientId).orElse("-"));
    }
}
