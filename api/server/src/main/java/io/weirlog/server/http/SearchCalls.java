package io.weirlog.server.http;

import com.google.gson.JsonObject;
import io.weirlog.common.OffsetGaps;
import io.weirlog.common.SafeText;
import io.weirlog.server.Positions;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.Units;
import io.weirlog.server.text.JsonRecordWriter;
import io.weirlog.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.weirlog.v1.ConsumerServiceGrpc.ConsumerServiceBlockingStub;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.Problem;
import io.weirlog.v1.StartPosition;
import io.weirlog.v1.Topic;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Parses a record search, resolves its start offsets and runs it.
final class SearchCalls {
    static final Set<String> PARAMETERS = new LinkedHashSet<>(List.of(
            "partitions",
            "from",
            "next",
            "previous",
            "key",
            "value",
            "header",
            "match",
            "max_records",
            "wait",
            "encoding",
            "decode",
            "isolation"));

    private static final int RECORDS_DEFAULT = 100;
    private static final int RECORDS_MAX = 1_000;
    private static final int PARTITIONS_MAX = 1_000;
    private static final Pattern NUMBERS = Pattern.compile("([0-9]{1,7})(?:-([0-9]{1,7}))?");
    private static final Pattern POSITION = Pattern.compile("([0-9]{1,7}):([0-9]{1,18})");

    private final Function<Duration, ConsumerServiceBlockingStub> consumer;
    private final Supplier<AdminServiceBlockingStub> admin;
    private final HttpMemory.Account memory;

    /// The records that a search can see and looks for.
    ///
    /// @param consumer returns a stub whose deadline allows for the given wait
    /// @param memory takes memory for the results
    record Scope(
            Function<Duration, ConsumerServiceBlockingStub> consumer,
            String topic,
            Isolation isolation,
            RecordView view,
            RecordFilter filter,
            LongConsumer memory) {}

    /// The form of an answer.
    ///
    /// @param waitMax how long to wait for a first record if there is none
    private record Page(int recordsMax, Duration waitMax, JsonRecordWriter form) {}

    /// @param frame the answer without its records
    private record Answer(JsonObject frame, FoundRecords found) {}

    /// The start offset of a search in each partition.
    ///
    /// @param problems the errors of partitions whose offset lookup failed
    record Beginnings(SortedMap<Integer, Long> positions, SortedMap<Integer, Problem> problems) {
        Beginnings(SortedMap<Integer, Long> positions) {
            this(positions, Collections.emptySortedMap());
        }
    }

    SearchCalls(
            Function<Duration, ConsumerServiceBlockingStub> consumer,
            Supplier<AdminServiceBlockingStub> admin,
            HttpMemory.Account memory) {
        this.memory = memory;
        this.consumer = consumer;
        this.admin = admin;
    }

    HttpAnswer search(String topic, Query query, RecordView view) throws HttpRefusal {
        var wait = query.text("wait");
        var page = new Page(
                (int) query.integer("max_records", 1, RECORDS_MAX).orElse(RECORDS_DEFAULT),
                wait.isPresent() ? JsonFields.duration("wait", wait.get(), JsonCalls.WAIT_MAX) : Duration.ZERO,
                JsonCalls.form(query.text("encoding")));
        var scope = new Scope(consumer, topic, JsonCalls.isolation(query), view, RecordFilter.of(query), memory::take);
        var next = text(query, "next");
        var previous = text(query, "previous");
        if (next.isPresent() && previous.isPresent()) {
            throw HttpRefusal.of("a search continues with 'next' or with 'previous', not with both");
        }
        if (next.isPresent()) {
            return written(forward(scope, new Beginnings(positions("next", next.get())), page), view, page);
        }
        if (previous.isPresent()) {
            return written(
                    backward(scope, new Beginnings(positions("previous", previous.get())), false, page), view, page);
        }
        int count = describe(topic).getPartitionCount();
        var partitions = chosen(topic, count, text(query, "partitions"));
        var from = query.text("from").orElse("newest");
        // A partition whose end is unknown gets no position: its oldest records would pass for new ones.
        var answer = from.equals("newest")
                ? backward(scope, listed(scope, partitions, Positions.LATEST), true, page)
                : forward(scope, beginnings(scope, partitions, from), page);
        if (text(query, "partitions").isEmpty() && count > partitions.size()) {
            answer.frame.addProperty("left_out_partitions", count - partitions.size());
        }
        return written(answer, view, page);
    }

    private HttpAnswer written(Answer answer, RecordView view, Page page) {
        view.annotate(answer.frame);
        return AnswerBody.withArray(memory, answer.frame, "records", answer.found.byTime(), (out, one) -> {
            one.shown().write(out, page.form);
            out.name("partition").value(one.partition());
        });
    }

    private static Answer forward(Scope scope, Beginnings beginnings, Page page) throws HttpRefusal {
        var result = new RecordSearch(scope, beginnings, Map.of(), new FoundRecords(page.recordsMax, false))
                .run(page.waitMax)
                .result();
        return new Answer(result.frame(scope.topic), result.found());
    }

    /// @param atEnd whether `ends` are the current ends of the logs
    private Answer backward(Scope scope, Beginnings ends, boolean atEnd, Page page) throws HttpRefusal {
        var starts = listed(scope, ends.positions.keySet(), Positions.EARLIEST);
        var search = new BackwardSearch(scope, starts, ends, page.recordsMax);
        var result = search.run(atEnd);
        var answer = atEnd && result.scannedRecords() == 0 && !page.waitMax.isZero()
                ? forward(scope, ends, page)
                : new Answer(result.frame(scope.topic), result.found());
        answer.frame.addProperty("previous", SearchResult.cursor(search.previous()));
        var gaps = OffsetGaps.mayInclude(search.olderOffsets(OffsetGaps.NONE))
                ? OffsetGaps.parse(describe(scope.topic).getOffsetGaps()).orElse(OffsetGaps.NONE)
                : OffsetGaps.NONE;
        answer.frame.addProperty("older_offsets", search.olderOffsets(gaps));
        return answer;
    }

    private static Optional<String> text(Query query, String name) {
        return query.text(name).filter(given -> !given.isEmpty());
    }

    private static SortedMap<Integer, Long> positions(String parameter, String cursor) throws HttpRefusal {
        var positions = new TreeMap<Integer, Long>();
        for (var part : cursor.split(",", -1)) {
            var position = POSITION.matcher(part);
            if (!position.matches() || positions.size() >= PARTITIONS_MAX) {
                throw HttpRefusal.of("'" + parameter + "' must come from a previous response");
            }
            positions.put(Integer.valueOf(position.group(1)), Long.valueOf(position.group(2)));
        }
        return positions;
    }

    private Topic describe(String topic) {
        var request = DescribeTopicRequest.newBuilder()
                .setName(topic)
                .setMaxPartitions(0)
                .build();
        return admin.get().describeTopic(request).getTopic();
    }

    /// @param count how many partitions the topic has
    /// @param wanted the requested partitions, or empty for the first [#PARTITIONS_MAX]
    private static SortedSet<Integer> chosen(String topic, int count, Optional<String> wanted) throws HttpRefusal {
        var partitions = new TreeSet<Integer>();
        for (var part :
                wanted.orElse("0-" + (Math.min(count, PARTITIONS_MAX) - 1)).split(",", -1)) {
            var numbers = NUMBERS.matcher(part.strip());
            if (!numbers.matches()) {
                throw HttpRefusal.of(
                        "'partitions' must be numbers and ranges, such as 0,3-5, not " + SafeText.quoted(part));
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

    private Beginnings beginnings(Scope scope, SortedSet<Integer> partitions, String from) throws HttpRefusal {
        if (from.equals("earliest")) {
            return listed(scope, partitions, Positions.EARLIEST);
        }
        var ends = listed(scope, partitions, Positions.LATEST);
        if (from.equals("latest")) {
            return ends;
        }
        if (from.matches("[0-9]{1,18}")) {
            // Clamp the offset to each partition's range, because partitions begin and end at different offsets.
            long offset = Long.parseLong(from);
            var starts = listed(scope, partitions, Positions.EARLIEST).positions;
            ends.positions.replaceAll(
                    (partition, end) -> Math.clamp(offset, Math.min(starts.getOrDefault(partition, 0L), end), end));
            return ends;
        }
        try {
            var time = Units.parseTime(from);
            var timestamp = ProtoTimes.timestamp(time);
            var since = StartPosition.newBuilder().setTimestamp(timestamp).build();
            // A partition with no record at or after that time starts at its end.
            var found = listed(scope, partitions, since);
            ends.positions.putAll(found.positions);
            ends.problems.putAll(found.problems);
            ends.positions.keySet().removeAll(ends.problems.keySet());
            return ends;
        } catch (DateTimeParseException e) {
            throw HttpRefusal.of(
                    "'from' must be newest, earliest, latest, an offset, or a time such as 2026-01-31T12:00:00Z, not "
                            + SafeText.quoted(from));
        }
    }

    private Beginnings listed(Scope scope, Set<Integer> partitions, StartPosition position) throws HttpRefusal {
        var request = ListOffsetsRequest.newBuilder().setIsolation(scope.isolation());
        partitions.forEach(partition -> request.addPartitions(Positions.query(scope.topic(), partition, position)));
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
