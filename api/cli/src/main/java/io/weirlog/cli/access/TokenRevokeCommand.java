package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "revoke", description = "Revoke a token.")
final class TokenRevokeCommand extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The token's id, as `token list` shows it.")
    private String id = "";

    @Option(names = "--own", description = "Revoke one of your own tokens. You need no permission for that.")
    private boolean own;

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            if (own) {
                access.self().revokeToken(id);
            } else {
                access.revokeToken(id);
            }
            print(() -> "revoked token " + id, () -> Json.object("revoked", id));
        }
        return ExitCode.OK;
    }
}
