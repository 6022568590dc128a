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
        description = "Diagnose problems: show what causes them, when they began, and what to do.",
        subcommands = {
            ExplainCommand.ClusterQuestion.class,
            ExplainCommand.TopicQuestion.class,
            ExplainCommand.PartitionQuestion.class,
            ExplainCommand.AppendQuestion.class,
            ExplainCommand.GroupQuestion.class,
            ExplainCommand.QueueQuestion.class,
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

    @Command(name = "cluster", description = "Diagnose problems of brokers, disks, controllers and partitions.")
    static final class ClusterQuestion extends Question {
        @Override
        Explanation ask(Explain explain) {
            return explain.cluster();
        }
    }

    @Command(name = "topic", description = "Explain why partitions of a topic are offline or under-replicated.")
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
            description = "Explain why a partition is offline or under-replicated, or blocks its consumers.")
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

    @Command(name = "append", description = "Explain why appends to a partition are refused or slow.")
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

    @Command(name = "group", description = "Explain why a group is stuck or lagging.")
    static final class GroupQuestion extends Question {
        @Parameters(paramLabel = "NAME", description = "The name of the group.")
        private String name = "";

        @Override
        Explanation ask(Explain explain) {
            return explain.group(name);
        }
    }

    @Command(name = "queue", description = "Explain why jobs of a queue wait, fail or are lost.")
    static final class QueueQuestion extends Question {
        @Parameters(paramLabel = "NAME", description = "The name of the queue.")
        private String name = "";

        @Override
        Explanation ask(Explain explain) {
            return explain.queue(name);
        }
    }

    @Command(name = "broker", description = "Diagnose a broker's problems, and explain why it is not safe to stop.")
    static final class BrokerQuestion extends Question {
        @Parameters(paramLabel = "ID", description = "The broker's node.id.")
        private int id;

        @Override
        Explanation ask(Explain explain) {
            return explain.broker(Converters.brokerId(id));
        }
    }

    @Command(name = "transaction", description = "Explain what a transaction is waiting for, or why it was aborted.")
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
            description = "Explain why an operation is denied to a user. If you name no operation, the command checks"
                    + " the user's credentials.")
    static final class UserQuestion extends Question {
        @Mixin
        private final AclOptions options = new AclOptions();

        @Override
        Explanation ask(Explain explain) throws CommandFailed {
            var asked = options.rules(true);
            if (asked.isEmpty() && options.roles().isEmpty()) {
                return explain.user(options.principal());
            }
            if (asked.size() != 1 || asked.getFirst().prefix()) {
                throw new CommandFailed("specify exactly one operation, such as --write orders");
            }
            var rule = asked.getFirst();
            return explain.user(
                    rule.principal(),
                    options.roles(),
                    Optional.of(rule.host()).filter(address -> !address.equals(AccessRule.ANY)),
                    rule.operation(),
                    rule.type(),
                    rule.resource());
        }
    }
}
