package io.weirlog.cli.access;

import picocli.CommandLine.Command;

/// The command groups for access control.
public final class AccessCommands {
    private AccessCommands() {}

    @Command(
            name = "user",
            description = "Add, list and delete users who log in with a password.",
            subcommands = {
                UserAddCommand.class,
                UserListCommand.class,
                UserPasswordCommand.class,
                UserDeleteCommand.class,
                UserWhoAmICommand.class
            })
    public static final class UserCommand {}

    @Command(
            name = "token",
            description = "Create, list and revoke login tokens for programs.",
            subcommands = {
                TokenCreateCommand.class,
                TokenListCommand.class,
                TokenRevokeCommand.class,
                TokenFillSecretCommand.class
            })
    public static final class TokenCommand {}

    @Command(
            name = "role",
            description = "Create, grant, revoke and delete roles.",
            subcommands = {
                RoleCreateCommand.class,
                RoleListCommand.class,
                RoleDescribeCommand.class,
                RoleGrantCommand.class,
                RoleRevokeCommand.class,
                RoleDeleteCommand.class
            })
    public static final class RoleCommand {}

    @Command(
            name = "acl",
            description = "Add, list, remove and explain access rules.",
            subcommands = {AclAddCommand.class, AclListCommand.class, AclRemoveCommand.class, AclExplainCommand.class})
    public static final class AclCommand {}

    @Command(
            name = "quota",
            description = "Set, list and delete the quotas of users, clients and topics.",
            subcommands = {QuotaSetCommand.class, QuotaListCommand.class, QuotaDeleteCommand.class})
    public static final class QuotaCommand {}
}
