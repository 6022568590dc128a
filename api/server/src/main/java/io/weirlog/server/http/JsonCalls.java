package io.weirlog.server.http;

import com.google.common.collect.Lists;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractBlockingStub;
import io.weirlog.common.SafeText;
import io.weirlog.server.partition.AppendProblems;
import io.weirlog.server.text.JsonRecordWriter;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsPartition;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.Partition;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.StartPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// The calls of this node's services that answer requests over HTTP. Each has a deadline.
final class JsonCalls {
    static final Duration WAIT_MAX = Duration.ofSeconds(30);
    static final int FETCH_BYTES_MAX = 1 << 20;
    static final Set<String> READ_PARAMETERS = new LinkedHashSet<>(
            List.of("partition", "offset", "max_records", "max_bytes", "wait", "encoding", "decode", "isolation"));
    static final Set<String> LIST_PARAMETERS = new LinkedHashSet<>(List.of("page_size", "page_token"));

    /// The time that a call may take beyond its requested wait.
    private static final long CALL_SECONDS_MAX = 10;

    private static final int RECORDS_DEFAULT = 100;
    private static final int RECORDS_MAX = 10_000;

    private final Channel channel;
    private final Channel reading;
    private final RecordViews views;
    private final HttpMemory.Account memory;
    private final SearchCalls searches;

    JsonCalls(Channel channel, RecordViews views, HttpMemory.Account memory) {
        this.channel = channel;
        this.reading = ChargedResponses.of(channel, memory);
        this.memory = memory;
        this.views = views;
        this.searches = new SearchCalls(this::consumer, this::admin, memory);
    }

    HttpAnswer search(String topic, Query query) throws HttpRefusal {
        return searches.search(topic, query, views.ofTopic(topic, query));
    }

    static <S extends AbstractBlockingStub<S>> S within(S stub, Duration wait) {
        return stub.withDeadlineAfter(wait.plusSeconds(CALL_SECONDS_MAX).toMillis(), TimeUnit.MILLISECONDS);
    }

    private ConsumerServiceGrpc.ConsumerServiceBlockingStub consumer(Duration wait) {
        return within(ConsumerServiceGrpc.newBlockingStub(reading), wait);
    }

    private AdminServiceGrpc.AdminServiceBlockingStub admin() {
        return within(AdminServiceGrpc.newBlockingStub(reading), Duration.ZERO);
    }

    HttpAnswer append(String topic, RequestBody body) throws HttpRefusal {
        var request = RecordsJson.request(topic, body);
        var timeout = Duration.ofSeconds(
                request.getTimeout().getSeconds(), request.getTimeout().getNanos());
        List<AppendResult> results;
        try {
            results = within(ProducerServiceGrpc.newBlockingStub(channel), timeout)
                    .append(request)
                    .getResultsList();
        } catch (StatusRuntimeException e) {
            results = AppendProblems.resultsOf(e).orElseThrow(() -> e);
        }
        var answer = new JsonObject();
        var failed = AppendProblems.ofRequest(results);
        failed.ifPresent(failure -> answer.add("error", HttpErrors.error(failure)));
        var list = new JsonArray();
        results.forEach(result -> list.add(RecordsJson.result(result)));
        answer.add("results", list);
        return new HttpAnswer(
                failed.map(failure -> HttpErrors.status(failure.getProblem())).orElse(200), answer);
    }

    HttpAnswer read(String topic, Query query) throws HttpRefusal {
        var partition = (int) query.integer("partition", 0, Integer.MAX_VALUE)
                .orElseThrow(() -> HttpRefusal.of("say which 'partition' to read: /v1/topics/{topic} lists them"));
        var recordsMax = (int) query.integer("max_records", 1, RECORDS_MAX).orElse(RECORDS_DEFAULT);
        var bytesMax = (int) query.integer("max_bytes", 1, FETCH_BYTES_MAX).orElse(FETCH_BYTES_MAX);
        var wait = query.text("wait");
        var waitMax = wait.isPresent() ? JsonFields.duration("wait", wait.get(), WAIT_MAX) : Duration.ZERO;
        var form = form(query.text("encoding"));
        var view = views.ofTopic(topic, query);
        var isolation = isolation(query);
        var request = FetchRequest.newBuilder()
                .setIsolation(isolation)
                .setMinBytes(waitMax.isZero() ? 0 : 1)
                .setMaxBytes(bytesMax)
                .setMaxWait(RecordsJson.proto(waitMax))
                .addPartitions(FetchPartition.newBuilder()
                        .setTopic(topic)
                        .setPartition(partition)
                        .setMaxRecords(recordsMax + 1) // One more shows whether the page is cut.
                        .setOffset(offset(topic, partition, query.text("offset"), isolation)));
        var fetched = ChargedResponses.fetch(consumer(waitMax), request.build()).getPartitions(0);
        if (fetched.hasProblem()) {
            throw new HttpRefusal(fetched.getProblem());
        }
        var records = fetched.getRecords().getRecordsList();
        var wanted = records.subList(0, Math.min(records.size(), recordsMax));
        var shown = view.decodes() ? decoded(wanted, view) : Lists.transform(wanted, view::of);
        long next =
                shown.size() < records.size() ? records.get(shown.size() - 1).getOffset() + 1 : fetched.getNextOffset();
        var frame = RecordsJson.frame(fetched, next);
        view.annotate(frame);
        return AnswerBody.withArray(memory, frame, "records", shown, (out, one) -> one.write(out, form));
    }

    /// Returns at least the first record, and stops at the limits of a search.
    private List<ShownRecord> decoded(List<ConsumedRecord> records, RecordView view) {
        var found = new FoundRecords(records.size(), false);
        var shown = new ArrayList<ShownRecord>();
        while (!found.isFull() && view.decodingNanos() < RecordSearch.NANOS_MAX) {
            shown.add(view.of(records.get(shown.size())));
            found.add(new FoundRecords.Found(0, shown.getLast(), 0));
            found.charge(memory::take);
        }
        return shown;
    }

    static JsonRecordWriter form(Optional<String> encoding) throws HttpRefusal {
        return switch (encoding.orElse("text")) {
            case "text" -> JsonRecordWriter.ANSWER;
            case "base64" -> JsonRecordWriter.ANSWER_IN_BASE64;
            default ->
                throw HttpRefusal.of(
                        "'encoding' must be text or base64, not " + SafeText.quoted(encoding.orElseThrow()));
        };
    }

    static Isolation isolation(Query query) throws HttpRefusal {
        return switch (query.text("isolation").orElse("read_committed")) {
            case "read_uncommitted" -> Isolation.ISOLATION_READ_UNCOMMITTED;
            case "read_committed" -> Isolation.ISOLATION_READ_COMMITTED;
            default ->
                throw HttpRefusal.of("'isolation' must be read_uncommitted or read_committed, not "
                        + SafeText.quoted(query.text("isolation").orElseThrow()));
        };
    }

    private long offset(String topic, int partition, Optional<String> wanted, Isolation isolation) throws HttpRefusal {
        var text = wanted.orElse("earliest");
        var position = StartPosition.newBuilder();
        switch (text) {
            case "earliest" -> position.setEarliest(StartPosition.Earliest.getDefaultInstance());
            case "latest" -> position.setLatest(StartPosition.Latest.getDefaultInstance());
            default -> {
                try {
                    return Long.parseLong(text);
                } catch (NumberFormatException e) {
                    throw HttpRefusal.of("'offset' must be a number, earliest or latest, not " + SafeText.quoted(text));
                }
            }
        }
        var listed = consumer(Duration.ZERO)
                .listOffsets(ListOffsetsRequest.newBuilder()
                        .setIsolation(isolation)
                        .addPartitions(ListOffsetsPartition.newBuilder()
                                .setTopic(topic)
                                .setPartition(partition)
                                .setPosition(position))
                        .build())
                .getOffsets(0);
        if (listed.hasProblem()) {
            throw new HttpRefusal(listed.getProblem());
        }
        return listed.getOffset();
    }

    HttpAnswer topics(Query query) throws HttpRefusal {
        var listed = admin().listTopics(ListTopicsRequest.newBuilder()
                .setPageSize(
                        (int) query.integer("page_size", 0, Integer.MAX_VALUE).orElse(0))
                .setPageToken(query.text("page_token").orElse(""))
                .build());
        var topics = new JsonArray();
        for (var topic : listed.getTopicsList()) {
            var json = new JsonObject();
            json.addProperty("name", topic.getName());
            json.addProperty("partitions", topic.getPartitions());
            json.addProperty("replication_factor", topic.getReplicationFactor());
            topics.add(json);
        }
        var answer = new JsonObject();
        answer.add("topics", topics);
        if (!listed.getNextPageToken().isEmpty()) {
            answer.addProperty("next_page_token", listed.getNextPageToken());
        }
        return new HttpAnswer(200, answer);
    }

    HttpAnswer topic(String name) {
        var topic = admin().describeTopic(
                        DescribeTopicRequest.newBuilder().setName(name).build())
                .getTopic();
        var answer = new JsonObject();
        answer.addProperty("name", topic.getName());
        var partitions = new JsonArray();
        topic.getPartitionsList().forEach(partition -> partitions.add(json(partition)));
        answer.add("partitions", partitions);
        var configs = new JsonObject();
        topic.getConfigsList().forEach(config -> configs.addProperty(config.getKey(), config.getValue()));
        answer.add("configs", configs);
        return new HttpAnswer(200, answer);
    }

    private static JsonObject json(Partition partition) {
        var json = new JsonObject();
        json.addProperty("partition", partition.getPartition());
        if (partition.hasLeader()) {
            json.addProperty("leader", partition.getLeader().getBrokerId());
            json.addProperty("leader_address", partition.getLeader().getAddress());
        }
        json.add("replicas", numbers(partition.getReplicasList()));
        json.add("in_sync_replicas", numbers(partition.getInSyncReplicasList()));
        return json;
    }

    private static JsonArray numbers(List<Integer> numbers) {
        var array = new JsonArray();
        numbers.forEach(array::add);
        return array;
    }
}
