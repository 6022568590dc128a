package io.weirlog.server.http;

import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.Units;
import io.weirlog.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.weirlog.v1.ConsumerServiceGrpc.ConsumerServiceBlockingStub;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.Problem;
import io.weirlog.v1.StartPosition;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Finds out where a search through records begins.
final class SearchCalls {
    static final Set<String> PARAMETERS = new LinkedHashSet<>(List.of(
            "partitions", "from", "next", "key", "value", "header", "max_records", "wait", "encoding", "isolation"));

    private static final int RECORDS_DEFAULT = 100;
    private static final int RECORDS_MAX = 1_000;
    private static final int PARTITIONS_MAX = 1_000;
    /// How many of the newest records are looked through for what is wanted.
    private static final int NEWEST_SEARCHED = 10_000;

    private static final long WIDENING_NANOS_MAX = Duration.ofSeconds(1).toNanos();
    private static final Pattern NUMBERS = Pattern.compile("([0-9]{1,7})(?:-([0-9]{1,7}))?");
    private static final Pattern POSITION = Pattern.compile("([0-9]{1,7}):([0-9]{1,18})");

    private final Function<Duration, ConsumerServiceBlockingStub> consumer;
    private final Supplier<AdminServiceBlockingStub> admin;
    private final Masks masks;

    /// The records that a search can see.
    record Scope(String topic, Isolation isolation) {}

    /// Where a search begins in each partition.
    ///
    /// @param problems of partitions whose leaders could not tell
    record Beginnings(SortedMap<Integer, Long> positions, SortedMap<Integer, Problem> problems) {
        Beginnings(SortedMap<Integer, Long> positions) {
            this(positions, Collections.emptySortedMap());
        }
    }

    SearchCalls(
            Function<Duration, ConsumerServiceBlockingStub> consumer,
            Supplier<AdminServiceBlockingStub> admin,
            Masks masks) {
        this.consumer = consumer;
        this.admin = admin;
        this.masks = masks;
    }

    HttpAnswer search(String topic, Query query) throws HttpRefusal {
        int recordsMax = (int) query.integer("max_records", 1, RECORDS_MAX).orElse(RECORDS_DEFAULT);
        var filter = new RecordFilter(text(query, "key"), text(query, "value"), text(query, "header"));
        var wait = query.text("wait");
        var waitMax = wait.isPresent() ? JsonFields.duration("wait", wait.get(), JsonCalls.WAIT_MAX) : Duration.ZERO;
        var base64 = JsonCalls.isBase64(query.text("encoding"));
        var next = text(query, "next");
        var from = query.text("from").orElse("newest");
        var scope = new Scope(topic, JsonCalls.isolation(query));
        Function<Beginnings, RecordSearch> search = beginnings -> new RecordSearch(
                consumer,
                scope,
                beginnings,
                filter,
                masks,
                new FoundRecords(recordsMax, next.isEmpty() && from.equals("newest")));
        if (next.isPresent()) {
            return new HttpAnswer(
                    200,
                    search.apply(new Beginnings(positions(next.get())))
                            .run(waitMax)
                            .answer(0, base64));
        }
        int count = partitions(topic);
        var partitions = chosen(topic, count, text(query, "partitions"));
        int leftOut = text(query, "partitions").isEmpty() ? count - partitions.size() : 0;
        var done = from.equals("newest")
                ? newest(scope, partitions, filter.takesAll() ? recordsMax : NEWEST_SEARCHED, search, waitMax)
                : search.apply(beginnings(scope, partitions, from)).run(waitMax);
        return new HttpAnswer(200, done.answer(leftOut, base64));
    }

    private static Optional<String> text(Query query, String name) {
        return query.text(name).filter(given -> !given.isEmpty());
    }

    private static SortedMap<Integer, Long> positions(String next) throws HttpRefusal {
        var positions = new TreeMap<Integer, Long>();
        for (var part : next.split(",", -1)) {
            var position = POSITION.matcher(part);
            if (!position.matches() || positions.size() >= PARTITIONS_MAX) {
                throw HttpRefusal.of("'next' must come from a previous response");
            }
            positions.put(Integer.valueOf(position.group(1)), Long.valueOf(position.group(2)));
        }
        return positions;
    }

    private int partitions(String topic) {
        var request = DescribeTopicRequest.newBuilder()
                .setName(topic)
                .setMaxPartitions(0)
                .build();
        return admin.get().describeTopic(request).getTopic().getPartitionCount();
    }

    /// @param count how many partitions the topic has
    /// @param wanted empty: the first [#PARTITIONS_MAX]
    private static SortedSet<Integer> chosen(String topic, int count, Optional<String> wanted) throws HttpRefusal {
        var partitions = new TreeSet<Integer>();
        for (var part :
                wanted.orElse("0-" + (Math.min(count, PARTITIONS_MAX) - 1)).split(",", -1)) {
            var numbers = NUMBERS.matcher(part.strip());
            if (!numbers.matches()) {
                throw HttpRefusal.of("'partitions' must be numbers and ranges, such as 0,3-5");
            }
            int first = Integer.parseInt(numbers.group(1));
            int last = numbers.group(2) == null ? first : Integer.parseInt(numbers.group(2));
            if (last >= count || first > last) {
                throw HttpRefusal.of("topic '" + topic + "' has the partitions 0 to " + (count - 1));
            }
            for (int partition = first; partition <= last; partition++) {
                partitions.add(partition);
            }
        }
        if (partitions.size() > PARTITIONS_MAX) {
            throw HttpRefusal.of("a search goes through " + PARTITIONS_MAX + " partitions at most: name some");
        }
        return partitions;
    }

    /// Searches the last records. Not every offset has one, so a partition that had too few is searched again from
    /// further back.
    ///
    /// @param records of all partitions together, more or less
    private RecordSearch newest(
            Scope scope,
            SortedSet<Integer> partitions,
            int records,
            Function<Beginnings, RecordSearch> search,
            Duration wait)
            throws HttpRefusal {
        long each = Math.clamp(NEWEST_SEARCHED / partitions.size(), 1, records);
        var starts = listed(scope, partitions, earliest()).positions;
        // A partition whose end is unknown gets no position: its oldest records would pass for new ones.
        var beginnings = listed(scope, partitions, latest());
        var positions = beginnings.positions;
        positions.replaceAll((partition, end) -> Math.max(starts.getOrDefault(partition, 0L), end - each));
        var done = search.apply(beginnings).run(Duration.ZERO);
        long untilNanos = System.nanoTime() + WIDENING_NANOS_MAX;
        for (long step = 2 * each; done.isAtEnd() && System.nanoTime() - untilNanos < 0; step *= 4) {
            var widened = false;
            for (var position : positions.entrySet()) {
                long start = starts.getOrDefault(position.getKey(), 0L);
                if (position.getValue() > start && done.hadFewer(position.getKey(), each)) {
                    position.setValue(Math.max(start, position.getValue() - step));
                    widened = true;
                }
            }
            if (!widened) {
                break;
            }
            var wider = search.apply(beginnings).run(Duration.ZERO);
            if (!wider.isAtEnd()) {
                break; // It has not come to the newest records.
            }
            done = wider;
        }
        return done.hasScanned() || wait.isZero()
                ? done
                : search.apply(beginnings).run(wait);
    }

    private Beginnings beginnings(Scope scope, SortedSet<Integer> partitions, String from) throws HttpRefusal {
        if (from.equals("earliest")) {
            return listed(scope, partitions, earliest());
        }
        var ends = listed(scope, partitions, latest());
        if (from.equals("latest")) {
            return ends;
        }
        if (from.matches("[0-9]{1,18}")) {
            // Partitions have different lengths, and begin at different offsets.
            long offset = Long.parseLong(from);
            var starts = listed(scope, partitions, earliest()).positions;
            ends.positions.replaceAll(
                    (partition, end) -> Math.clamp(offset, Math.min(starts.getOrDefault(partition, 0L), end), end));
            return ends;
        }
        try {
            var time = Units.parseTime(from);
            var timestamp = ProtoTimes.timestamp(time);
            var since = StartPosition.newBuilder().setTimestamp(timestamp).build();
            // Where no record is that young, there is nothing to read yet.
            ends.positions.putAll(listed(scope, partitions, since).positions);
            return ends;
        } catch (DateTimeParseException e) {
            throw HttpRefusal.of(
                    "'from' must be newest, earliest, latest, an offset, or a time such as 2026-01-31T12:00:00Z");
        }
    }

    private static StartPosition earliest() {
        return StartPosition.newBuilder()
                .setEarliest(StartPosition.Earliest.getDefaultInstance())
                .build();
    }

    private static StartPosition latest() {
        return StartPosition.newBuilder()
                .setLatest(StartPosition.Latest.getDefaultInstance())
                .build();
    }

    private Beginnings listed(Scope scope, SortedSet<Integer> partitions, StartPosition position) throws HttpRefusal {
        var request = ListOffsetsRequest.newBuilder().setIsolation(scope.isolation());
        partitions.forEach(partition -> request.addPartitions(ListOffsetsPartition.newBuilder()
                .setTopic(scope.topic())
                .setPartition(partition)
                .setPosition(position)));
        var answers = consumer.apply(Duration.ZERO).listOffsets(request.build()).getOffsetsList();
        if (answers.stream().allMatch(ListedOffset::hasProblem)) {
            throw new HttpRefusal(answers.getFirst().getProblem());
        }
        var listed = new Beginnings(new TreeMap<>(), new TreeMap<>());
        for (var answer : answers) {
            if (answer.hasOffset()) {
                listed.positions.put(answer.getPartition(), answer.getOffset());
            } else if (answer.hasProblem()) {
                listed.problems.put(answer.getPartition(), answer.getProblem());
            }
        }
        return listed;
    }
}
