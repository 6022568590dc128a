package io.weirlog.cli.record;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.TopicCheck;
import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.GroupConsumer;
import io.weirlog.client.Isolation;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.ShellCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "consume", description = "Print the records of topics.")
public final class ConsumeCommand extends ClientCommand {
    /// The poll timeout when following a topic. Transaction markers do not end a poll, and a group commits past them
    /// only once the poll returns.
    private static final Duration FOLLOW_POLL = Duration.ofSeconds(1);

    private static final Duration NEW_PARTITIONS_CHECK = Duration.ofSeconds(3);

    @Mixin
    private final GroupFlags group = new GroupFlags();

    @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "The topics to read.")
    private List<String> topics = List.of();

    @Option(
            names = "--from",
            paramLabel = "earliest|latest|OFFSET|TIME",
            description = "Where to start; default earliest. A time looks like -1h, 2026-01-31 (UTC) or"
                    + " 2026-01-31T12:00:00Z.")
    private StartAt from = StartAt.earliest();

    @Option(
            names = "--last",
            paramLabel = "N",
            description = "Start N records before the end of each partition, in place of --from.")
    private Optional<Long> last = Optional.empty();

    @Option(
            names = {"-n", "--max-records"},
            paramLabel = "N",
            description = "How many records to print at most.")
    private Optional<Long> maxRecords = Optional.empty();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description =
                    "Also wait for new records, and exit when none arrives for this long. The default is 0s: exit at the ends that the partitions had when the reading began.")
    private Duration timeout = Duration.ZERO;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep waiting for new records.")
    private boolean follow;

    @Option(names = "--partition", paramLabel = "N", description = "Read only this partition; default: all.")
    private Optional<Integer> partition = Optional.empty();

    @Option(
            names = "--print",
            paramLabel = "FIELD,...",
            split = ",",
            defaultValue = "value",
            description = "The fields to print, separated by tabs: ${COMPLETION-CANDIDATES}; default value.")
    private List<RecordPrinter.Field> fields = List.of();

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            defaultValue = "text",
            description = {
                "How to print keys, values and headers: text, hex, csv or spreadsheet; default text.",
                "text: unchanged. Control characters are escaped on a terminal.",
                "csv: rows below a header.",
                "spreadsheet: csv with an apostrophe before each field that looks like a formula."
            })
    private RecordPrinter.BytesForm form = RecordPrinter.BytesForm.TEXT;

    @Option(
            names = "--decode",
            paramLabel = "key,value",
            split = ",",
            hideParamSyntax = true,
            description = "Print keys, values or both as JSON. Each is decoded with the schema that its record refers"
                    + " to. If a key or value cannot be decoded, the command prints it as --format specifies,"
                    + " and adds a note.")
    private List<RecordPart> decoded = List.of();

    @Option(
            names = "--full",
            description = "With --decode: also print Protobuf fields that have their zero value, and print Kafka"
                    + " Connect's decimals as digits.")
    private boolean full;

    @Option(
            names = "--null",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "With --format text or hex: the text to print for a null key or value; default empty.")
    private String missing = "";

    @Option(
            names = "--rack",
            paramLabel = "RACK",
            description = "The client's rack. If an in-sync follower's broker has this value as its broker.rack, the"
                    + " command reads from that follower.")
    private String rack = "";

    @Option(
            names = "--isolation",
            paramLabel = "LEVEL",
            description = "With read_committed, the default, the command skips aborted transactions, and waits for"
                    + " open ones. It fails if one stays open for --timeout, or for 10s if that is longer. With"
                    + " read_uncommitted, it prints all records.")
    private Isolation isolation = Isolation.READ_COMMITTED;

    /// Tracks the printed records, so that a group can commit them.
    private interface PrintListener {
        void printed(ConsumerRecord record);

        /// Called after the printed records were flushed.
        ///
        /// @param whole whether all polled records were printed
        void flushed(boolean whole);
    }

    private static final PrintListener NO_LISTENER = new PrintListener() {
        @Override
        public void printed(ConsumerRecord record) {}

        @Override
        public void flushed(boolean whole) {}
    };

    @Override
    public Integer call() throws CommandFailed {
        check();
        try (var client = bootstrap.client(builder -> builder.metadataMaxAge(NEW_PARTITIONS_CHECK))) {
            for (var topic : topics) {
                TopicCheck.require(client, topic, partition);
            }
            if (group.name().isPresent()) {
                consumeInGroup(client, group.name().get());
            } else {
                var starts = lastStarts(client);
                try (var consumer = client.consumer(options())) {
                    print(client, consumer, starts, NO_LISTENER);
                }
            }
        }
        return ExitCode.OK;
    }

    private void check() {
        require(!topics.isEmpty() || group.hasPattern(), "name a topic to read");
        require(partition.isEmpty() || topics.size() == 1, "--partition needs one topic, not " + topics.size());
        require(last.orElse(0L) >= 0, "--last must not be negative: " + last.orElse(0L));
        require(last.isEmpty() || group.name().isEmpty(), "--last cannot be used with --group: see weirlog group seek");
        require(maxRecords.orElse(0L) >= 0, "--max-records must not be negative: " + maxRecords.orElse(0L));
        require(
                output.json() || !decoded.contains(RecordPart.KEY) || fields.contains(RecordPrinter.Field.KEY),
                "--decode key needs the key in --print, such as --print key,value");
        require(!full || !decoded.isEmpty(), "--full needs --decode");
        if (group.name().isPresent()) {
            require(
                    partition.isEmpty() && !(from instanceof StartAt.AtOffset),
                    "--partition and --from with an offset cannot be used with --group: see weirlog group seek");
            require(
                    !(group.resetTo().orElse(from) instanceof StartAt.AtOffset),
                    "--reset-to takes earliest, latest or a time, not an offset: see weirlog group seek");
        } else {
            require(group.resetTo().isEmpty(), "--reset-to needs a --group");
            require(!group.isChosen(), "--topic-pattern, --instance-id, --assignor and --no-commit need a --group");
        }
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw usageError(otherwise);
        }
    }

    private ConsumerOptions.Builder reader() {
        return ConsumerOptions.builder().rack(rack).isolation(isolation);
    }

    private ConsumerOptions options() {
        var options = reader().start(last.isPresent() ? StartAt.latest() : from);
        for (var topic : topics) {
            partition.ifPresentOrElse(number -> options.partition(topic, number), () -> options.topic(topic));
        }
        return options.build();
    }

    private Optional<Map<PartitionRef, Long>> lastStarts(WeirlogClient client) throws CommandFailed {
        if (last.isEmpty()) {
            return Optional.empty();
        }
        var partitions = topics.stream()
                .flatMap(topic -> client.admin().describeTopic(topic).partitions().stream()
                        .map(described -> new PartitionRef(topic, described.partition())))
                .filter(one -> partition.isEmpty() || partition.get() == one.partition())
                .toList();
        return Optional.of(LastRecords.starts(client, this::reader, isolation, partitions, last.get()));
    }

    private void consumeInGroup(WeirlogClient client, String name) throws CommandFailed {
        var printed = new PrintedOffsets();
        var options = group.options(name, topics, from).rack(rack).isolation(isolation);
        if (group.commits()) {
            options.listener(printed);
        }
        try (var consumer = client.groupConsumer(options.build())) {
            print(client, consumer, Optional.empty(), new PrintListener() {
                @Override
                public void printed(ConsumerRecord record) {
                    printed.printed(record);
                }

                @Override
                public void flushed(boolean whole) {
                    printed.flushed();
                    if (whole) {
                        printed.reached(consumer);
                    }
                    if (group.commits()) {
                        printed.commit(consumer);
                    }
                }
            });
        }
    }

    private void print(
            WeirlogClient client, Consumer consumer, Optional<Map<PartitionRef, Long>> starts, PrintListener listener)
            throws CommandFailed {
        var range = new ReadRange(consumer, client.admin(), starts, timeout.isZero() && !follow);
        var printer = new RecordPrinter(streams(), output, fields, form, missing, streams()::report);
        var decoder =
                new RecordDecoder(client.schemas()::get, client.schemas()::versions, decoded, full, streams()::report);
        long left = maxRecords.orElse(Long.MAX_VALUE);
        var idle = new IdleTimeout(timeout, System.nanoTime());
        while (left > 0) {
            var records = range.poll(follow ? FOLLOW_POLL : idle.step());
            // `caughtUp` warns of an open transaction, which also concerns a user who follows the topic.
            if (records.isEmpty() && idle.isOver(consumer.caughtUp(), System.nanoTime()) && !follow) {
                requireEnd(consumer, range);
                // The last poll may have passed markers and aborted records.
                listener.flushed(true);
                break;
            }
            for (var record : records.subList(0, (int) Math.min(left, records.size()))) {
                printer.print(record, decoder.decode(record, RecordPart.KEY), decoder.decode(record, RecordPart.VALUE));
                listener.printed(record);
            }
            var whole = left >= records.size();
            left -= Math.min(left, records.size());
            // `checkError` flushes, and detects a closed pipe, as in `consume orders | head`.
            if (streams().out().checkError()) {
                break;
            }
            listener.flushed(whole);
            if (!records.isEmpty()) {
                // Restart the timeout after the flush, which a slow reader may have delayed.
                idle = new IdleTimeout(timeout, System.nanoTime());
            }
        }
        decoder.summarize();
    }

    /// Fails unless brokers have confirmed that the consumer has nothing more to read.
    private void requireEnd(Consumer consumer, ReadRange range) throws CommandFailed {
        var paused = consumer.paused();
        var unread = IdleTimeout.unread(consumer.assignment(), one -> paused.contains(one) || consumer.caughtUp(one));
        if (unread.isPresent()) {
            throw new CommandFailed(unread.get()
                    + range.openTransaction()
                            .map(place -> ": an open transaction at " + place
                                    + " holds them back. Wait longer with --timeout, or see weirlog transaction list")
                            .orElse(""));
        }
        if (consumer.assignment().isEmpty()) {
            if (!(consumer instanceof GroupConsumer member && member.memberId().isPresent())) {
                throw new CommandFailed("there may be more records, but no broker has answered");
            }
            streams()
                    .report("the group has given this member no partition: see "
                            + ShellCommand.format(
                                    "weirlog group describe %s", group.name().orElseThrow()));
        }
    }
}
