package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.client.PasswordListing;
import io.weirlog.client.UserListing;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List the users who have a password.")
final class UserListCommand extends ClientCommand {
    private static final Columns<UserListing> USERS = new Columns<UserListing>()
            .column("NAME", "name", UserListing::name)
            .column("MECHANISMS", "mechanisms", UserListing::mechanisms, names -> String.join(", ", names));

    private static final Columns<PasswordListing> PASSWORDS = new Columns<PasswordListing>()
            .column("NAME", "name", PasswordListing::user)
            .column("MECHANISM", "mechanism", PasswordListing::mechanism)
            .textOnly("SET", one -> one.setAt().map(Instant::toString).orElse("unknown"))
            .jsonIfPresent("set_at", PasswordListing::setAt);

    @Option(
            names = "--ages",
            description = "Show when each user's password was set, separately for each login" + " mechanism.")
    private boolean ages;

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            if (ages) {
                print(PASSWORDS, access.listPasswords());
            } else {
                print(USERS, access.listUsers());
            }
        }
        return ExitCode.OK;
    }
}
