package io.weirlog.cli.access;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.client.CapacitySubject;
import io.weirlog.client.QuotaSubject;
import io.weirlog.common.SafeText;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The options that name the user, the client or the topics of a quota.
final class QuotaSubjectOptions {
    @Option(names = "--user", paramLabel = "NAME", description = "A user.")
    private Optional<String> user = Optional.empty();

    @Option(names = "--default-user", description = "Each user without a quota of their own.")
    private boolean defaultUser;

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            description = "A client id. If you also name a user, the quota applies only to that user's clients with"
                    + " this id.")
    private Optional<String> clientId = Optional.empty();

    @Option(names = "--default-client-id", description = "Each client id without a quota of its own.")
    private boolean defaultClientId;

    @Option(
            names = "--topics",
            paramLabel = "PREFIX*",
            description = "The topics whose names start with a prefix, such as 'shop-*'. The quota applies no matter"
                    + " who creates the topics or writes to them.")
    private Optional<String> topics = Optional.empty();

    /// Returns the user who owns the topics' quota.
    Optional<String> owner() {
        return user;
    }

    /// Returns the subject of `--topics`, if that option is given.
    Optional<CapacitySubject> topics() throws CommandFailed {
        if (topics.isEmpty()) {
            return Optional.empty();
        }
        if (defaultUser || defaultClientId || clientId.isPresent()) {
            throw new CommandFailed("--topics can be combined only with --user");
        }
        return Optional.of(topics(topics.get()));
    }

    static CapacitySubject.Topics topics(String pattern) throws CommandFailed {
        if (!pattern.endsWith("*")) {
            throw new CommandFailed(
                    "--topics takes a prefix that ends with *, such as 'shop-*', not " + SafeText.quoted(pattern));
        }
        return new CapacitySubject.Topics(pattern.substring(0, pattern.length() - 1));
    }

    /// Converts the subject of a rate quota to the subject of a connection limit. Returns empty if it names a client
    /// id.
    static Optional<CapacitySubject> user(QuotaSubject subject) {
        return subject.user()
                .filter(_ -> subject.clientId().isEmpty())
                .map(part -> part.name()
                        .<CapacitySubject>map(CapacitySubject.User::new)
                        .orElseGet(CapacitySubject.DefaultUser::new));
    }

    /// Returns text such as "topics shop-* of user ann".
    static String text(CapacitySubject subject, Optional<String> owner) {
        return ErrorLines.oneLine(
                switch (subject) {
                    case CapacitySubject.DefaultUser() -> "each user";
                    case CapacitySubject.User(var name) -> "user " + name;
                    case CapacitySubject.Topics(var prefix) ->
                        "topics " + prefix + "*"
                                + owner.map(name -> " of user " + name).orElse("");
                });
    }

    QuotaSubject subject() throws CommandFailed {
        var subject = new QuotaSubject(part("user", user, defaultUser), part("client-id", clientId, defaultClientId));
        if (subject.user().isEmpty() && subject.clientId().isEmpty()) {
            throw new CommandFailed("specify --user, --client-id, or both; or --topics");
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

    /// Returns text such as "user ann, each client id".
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
