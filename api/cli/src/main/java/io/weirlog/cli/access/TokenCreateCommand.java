package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.client.NewToken;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "create",
        description = {
            "Create and print a token with which a program logs in as a user.",
            "The token is shown only once, because the cluster stores only its hash."
        })
final class TokenCreateCommand extends ClientCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "USER",
            description = {
                "The user as whom the token logs in. That user needs no password.",
                "If you omit USER, the token is for the user that --login names. You need no permission to"
                        + " create a token in that way. Such a token is revoked when your password changes."
            })
    private Optional<String> user = Optional.empty();

    @Option(
            names = "--expires-in",
            paramLabel = "TIME",
            defaultValue = "90d",
            description = "The token's lifetime, such as 12h; default 90d.")
    private Duration lifetime = Duration.ZERO; // Replaced by picocli.

    @Option(
            names = "--description",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "A note that says what the" + " token is for.")
    private String description = "";

    @Override
    public Integer call() {
        NewToken token;
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            token = user.isPresent()
                    ? access.createToken(user.get(), lifetime, description)
                    : access.self().createToken(lifetime, description);
        }
        if (!output.json()) {
            // The details go to standard error, because scripts read the bare token from standard output.
            streams()
                    .err()
                    .println("token " + token.listing().id() + " of "
                            + ErrorLines.oneLine(token.listing().user()) + " until "
                            + token.listing().expiresAt() + ":");
        }
        print(token::text, () -> {
            var json = TokenListCommand.COLUMNS.object(token.listing());
            json.addProperty("token", token.text());
            return json;
        });
        return ExitCode.OK;
    }
}
