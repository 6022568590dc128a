package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.client.TokenListing;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List all tokens, expired ones included.")
final class TokenListCommand extends ClientCommand {
    static final Columns<TokenListing> COLUMNS = new Columns<TokenListing>()
            .column("ID", "id", TokenListing::id)
            .column("USER", "user", TokenListing::user)
            .column("EXPIRES", "expires_at", TokenListing::expiresAt, TokenListCommand::expiry)
            .column("DESCRIPTION", "description", TokenListing::description);

    @Option(names = "--own", description = "List only your own tokens. You need no permission for that.")
    private boolean own;

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            var tokens = own ? access.self().listTokens() : access.listTokens();
            print(COLUMNS, tokens);
        }
        return ExitCode.OK;
    }

    private static String expiry(Instant time) {
        return time + (time.isAfter(Instant.now()) ? "" : " (expired)");
    }
}
