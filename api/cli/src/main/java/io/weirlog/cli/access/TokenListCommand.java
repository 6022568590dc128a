package io.weirlog.cli.access;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.TokenListing;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List all tokens, expired ones included.")
final class TokenListCommand extends ClientCommand {
    @Option(names = "--own", description = "List only your own tokens, which needs no permission.")
    private boolean own;

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            var tokens = own ? access.self().listTokens() : access.listTokens();
            print(() -> text(tokens, Instant.now()), () -> Json.array(tokens, TokenListCommand::json));
        }
        return ExitCode.OK;
    }

    private static String text(List<TokenListing> tokens, Instant now) {
        var table = new TextTable("ID", "USER", "EXPIRES", "DESCRIPTION");
        for (var token : tokens) {
            var expired = token.expiresAt().isAfter(now) ? "" : " (expired)";
            table.row(token.id(), token.user(), token.expiresAt() + expired, token.description());
        }
        return table.toString();
    }

    static JsonObject json(TokenListing token) {
        var json = new JsonObject();
        json.addProperty("id", token.id());
        json.addProperty("user", token.user());
        json.addProperty("expires_at", token.expiresAt().toString());
        json.addProperty("description", token.description());
        return json;
    }
}
