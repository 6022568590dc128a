package io.weirlog.cli.cluster;

import io.weirlog.cli.access.AclOptions;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.client.AccessRule;
import io.weirlog.client.Explain;
import io.weirlog.client.Explanation;
import io.weirlog.client.PartitionRef;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description = "Say why something does not work as it should, since when, and what to do.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            ExplainCommand.ClusterQuestion.class,
            ExplainCommand.TopicQuestion.class,
            ExplainCommand.PartitionQuestion.class,
            ExplainCommand.AppendQuestion.class,
            ExplainCommand.GroupQuestion.class,
            ExplainCommand.BrokerQuestion.class,
            ExplainCommand.TransactionQuestion.class,
            ExplainCommand.UserQuestion.class
        })
public final class ExplainCommand {
    /// Asks one question and prints the answer.
    abstract static class Question extends ClientCommand {
        abstract Explanation ask(Explain explain) throws CommandFailed;

        @Override
        public Integer call() throws CommandFailed {
            try (var client = bootstrap.client()) {
                var answer = ask(client.admin().explain());
                print(() -> ExplanationOutput.text(answer, Instant.now()), () -> ExplanationOutput.json(answer));
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "cluster", description = "Say what is wrong with brokers, disks, controllers and partitions.")
    static final class ClusterQuestion extends Question {
        @Override
        Explanation ask(Explain explain) {
            return explain.cluster();
        }
    }

    @Command(name = "topic", description = "Say why partitions of a topic have no leader, or too few replicas.")
    static final class TopicQuestion extends Question {
        @Parameters(paramLabel = "NAME", description = "The name of the topic.")
        private String name = "";

        @Override
        Explanation ask(Explain explain) {
            return explain.topic(name);
        }
    }

    @Command(
            name = "partition",
            description = "Say why a partition has no leader or too few replicas, or holds readers back.")
    static final class PartitionQuestion extends Question {
        @Parameters(index = "0", paramLabel = "TOPIC", description = "The name of the topic.")
        private String topic = "";

        @Parameters(index = "1", paramLabel = "N", description = "The number of the partition.")
        private int partition;

        @Override
        Explanation ask(Explain explain) {
            return explain.partition(new PartitionRef(topic, partition));
        }
    }

    @Command(name = "append", description = "Say why appends to a partition are refused or slow.")
    static final class AppendQuestion extends Question {
        @Parameters(index = "0", paramLabel = "TOPIC", description = "The name of the topic.")
        private String topic = "";

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "N",
                defaultValue = "0",
                description = "The number of the partition; default 0.")
        private int partition;

        @Override
        Explanation ask(Explain explain) {
            return explain.append(new PartitionRef(topic, partition));
        }
    }

    @Command(name = "group", description = "Say why a group does not move, or is behind.")
    static final class GroupQuestion extends Question {
        @Parameters(paramLabel = "NAME", description = "The name of the group.")
        private String name = "";

        @Override
        Explanation ask(Explain explain) {
            return explain.group(name);
        }
    }

    @Command(name = "broker", description = "Say what is wrong with a broker, and why it should not be stopped.")
    static final class BrokerQuestion extends Question {
        @Parameters(paramLabel = "ID", description = "The broker's node.id.")
        private int id;

        @Override
        Explanation ask(Explain explain) {
            return explain.broker(Converters.brokerId(id));
        }
    }

    @Command(name = "transaction", description = "Say what a transaction waits for, or why it was aborted.")
    static final class TransactionQuestion extends Question {
        @Parameters(paramLabel = "ID", description = "The transactional id.")
        private String id = "";

        @Override
        Explanation ask(Explain explain) {
            return explain.transaction(id);
        }
    }

    @Command(
            name = "user",
            description = "Say why a user may not do something; without an option, how the user logs in.")
    static final class UserQuestion extends Question {
        @Mixin
        private final AclOptions options = new AclOptions();

        @Override
        Explanation ask(Explain explain) throws CommandFailed {
            var asked = options.rules(true);
            if (asked.isEmpty()) {
                return explain.user(options.principal());
            }
            if (asked.size() > 1 || asked.getFirst().prefix()) {
                throw new CommandFailed("ask about one thing, such as --write orders");
            }
            var rule = asked.getFirst();
            return explain.user(
                    rule.principal(),
                    Optional.of(rule.host()).filter(address -> !address.equals(AccessRule.ANY)),
                    rule.operation(),
                    rule.type(),
                    rule.resource());
        }
    }
}
