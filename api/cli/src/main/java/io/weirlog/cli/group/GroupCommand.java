package io.weirlog.cli.group;

import picocli.CommandLine.Command;

@Command(
        name = "group",
        description = "List, describe, seek and delete consumer groups.",
        subcommands = {
            GroupListCommand.class,
            GroupDescribeCommand.class,
            GroupSeekCommand.class,
            GroupDeleteCommand.class
        })
public final class GroupCommand {}
