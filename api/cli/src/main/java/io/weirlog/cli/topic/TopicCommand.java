package io.weirlog.cli.topic;

import picocli.CommandLine.Command;

@Command(
        name = "topic",
        description = "Create, list, describe, alter, move, empty and delete topics, and elect leaders.",
        subcommands = {
            TopicCreateCommand.class,
            TopicListCommand.class,
            TopicDescribeCommand.class,
            TopicAlterCommand.class,
            TopicElectLeadersCommand.class,
            TopicReassignCommand.class,
            TopicScrubCommand.class,
            TopicDeleteRecordsCommand.class,
            TopicSkipLostCommand.class,
            TopicDeleteCommand.class
        })
public final class TopicCommand {}
