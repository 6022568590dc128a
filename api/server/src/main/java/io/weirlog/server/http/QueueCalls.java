package io.weirlog.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.SafeText;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.text.JsonRecordWriter;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.RefusedReceipt;
import io.weirlog.v1.SettleRequest;
import io.weirlog.v1.Settlement;
import io.weirlog.v1.TakeRequest;
import io.weirlog.v1.TakeResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// Jobs over HTTP: `POST /v1/queues/{queue}/put`, `/take` and `/settle`. Records have the form of [RecordsJson], and
/// receipts are base64.
final class QueueCalls {
    private static final Duration WAIT_DEFAULT = Duration.ofSeconds(20);
    private static final long CALL_SECONDS_MAX = 45;
    private static final int JOBS_MAX = 10_000;
    /// The heap that a refused receipt takes in an answer.
    private static final long REFUSAL_BYTES = 2_048;

    /// A client that leaves later than this after its request has hung up, and not just half-closed.
    private static final Duration HALF_CLOSE_MAX = Duration.ofMillis(500);
    /// Bounds the refusals that a take keeps while it waits.
    private static final int KEPT_BYTES_MAX = 2 << 10;

    /// The service validates delays and leases. This bound only keeps them within protobuf's range.
    private static final Duration DURATION_MAX = Duration.ofDays(10_000);

    private static final Set<String> PUT_FIELDS =
            RecordsJson.ordered("records", "topic", "partition", "delay", "due_time", "request_id");
    private static final Set<String> TAKE_FIELDS =
            RecordsJson.ordered("max_jobs", "wait", "lease", "encoding", "done", "settlements", "request_id");
    private static final Set<String> SETTLE_FIELDS = RecordsJson.ordered("done", "settlements");
    private static final Set<String> SETTLEMENT_FIELDS =
            RecordsJson.ordered("receipt", "outcome", "duration", "reason");

    private final QueueServiceGrpc.QueueServiceBlockingStub service;
    private final RecordViews views;
    private final HttpMemory.Account memory;
    private final String queue;

    QueueCalls(Channel channel, RecordViews views, HttpMemory.Account memory, String queue) {
        this.service = QueueServiceGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
        this.views = views;
        this.memory = memory;
        this.queue = queue;
    }

    HttpAnswer put(RequestBody body) throws HttpRefusal {
        var fields = JsonFields.of(body.fields(), "the request", PUT_FIELDS);
        var request =
                PutRequest.newBuilder().addAllRecords(body.requiredRecords().getRecordsList());
        fields.integer("partition", 0, Integer.MAX_VALUE).ifPresent(number -> request.setPartition((int) number));
        fields.duration("delay", DURATION_MAX).map(RecordsJson::proto).ifPresent(request::setDelay);
        var due = fields.text("due_time");
        if (due.isPresent()) {
            if (request.hasDelay()) {
                throw HttpRefusal.of("'delay' and 'due_time' exclude each other");
            }
            request.setDueTime(RecordsJson.timestamp(due.get(), "'due_time'"));
        }
        requestId(fields).ifPresent(request::setRequestId);
        var response = service.put(request.setTopic(topic(fields.text("topic"))).build());
        var json = new JsonObject();
        json.addProperty("topic", request.getTopic());
        json.addProperty("put", request.getRecordsCount());
        if (response.hasDueTime()) {
            json.addProperty(
                    "due_time", ProtoTimes.instant(response.getDueTime()).toString());
        }
        json.addProperty("repeated", response.getRepeated());
        return new HttpAnswer(200, json);
    }

    /// Looks the queue up, because a job in a topic that it does not read would never be done.
    private String topic(Optional<String> named) throws HttpRefusal {
        var topics = service
                .describeQueue(DescribeQueueRequest.newBuilder().setQueue(queue).build())
                .getSummary()
                .getTopicsList()
                .stream()
                .map(QueueTopic::getTopic)
                .toList();
        var topic = named.orElse(topics.size() == 1 ? topics.getFirst() : queue);
        if (!topics.contains(topic)) {
            throw HttpRefusal.of(
                    "'topic' must name one of the queue's topics: " + ServerProblems.shortened(topics.toString()));
        }
        return topic;
    }

    HttpAnswer take(JsonElement body) throws HttpRefusal {
        var fields = JsonFields.of(body, "the request", TAKE_FIELDS);
        var form = JsonCalls.form(fields.text("encoding"));
        var request = TakeRequest.newBuilder()
                .setQueue(queue)
                .addAllSettlements(settlements(fields))
                .setMaxJobs((int) fields.integer("max_jobs", 1, JOBS_MAX).orElse(1))
                .setMaxWait(RecordsJson.proto(Duration.ZERO));
        var wait = fields.duration("wait", JsonCalls.WAIT_MAX).orElse(WAIT_DEFAULT);
        fields.duration("lease", DURATION_MAX).map(RecordsJson::proto).ifPresent(request::setLease);
        requestId(fields).ifPresent(request::setRequestId);
        long begunNanos = System.nanoTime();
        // The first call cannot be cancelled, so its settlements finish whatever the client does.
        var ready = service.take(request.build());
        var spent = Duration.ofNanos(System.nanoTime() - begunNanos);
        if (ready.getJobsCount() > 0 || spent.compareTo(wait) >= 0 || ready.getSerializedSize() > KEPT_BYTES_MAX) {
            return deliver(ready, form, request.hasRequestId(), spent.compareTo(HALF_CLOSE_MAX) < 0);
        }
        var waited = await(request.build(), wait.minus(spent)).orElse(TakeResponse.getDefaultInstance());
        return deliver(ready.toBuilder().mergeFrom(waited).build(), form, request.hasRequestId(), false);
    }

    /// Repeats a take that has found no jobs, now with its wait.
    private Optional<TakeResponse> await(TakeRequest first, Duration wait) {
        var again = first.toBuilder()
                .clearSettlements()
                .setMaxWait(RecordsJson.proto(wait))
                .build();
        try {
            return HttpCaller.current().await(() -> service.take(again));
        } catch (StatusRuntimeException e) {
            if (first.getSettlementsCount() == 0) {
                throw e;
            }
            return Optional.empty(); // An error would hide the outcome of the settlements.
        }
    }

    /// Gives the jobs back if they cannot reach the client. A take with an id keeps them for its repetition, which may
    /// have delivered them already.
    ///
    /// @param isPrompt whether a client that has left so far counts as one that has half-closed, and still reads
    private HttpAnswer deliver(TakeResponse response, JsonRecordWriter form, boolean hasId, boolean isPrompt) {
        boolean mayRelease = response.getJobsCount() > 0 && !hasId;
        if (response.getJobsCount() > 0) {
            // A lease that runs out costs its job an attempt, so the wait for memory is short.
            memory.waitAtMost(Duration.ofMillis(ProtoTimes.millis(response.getLease()) / 4), mayRelease);
        }
        var caller = HttpCaller.current();
        boolean isHalfClosed = isPrompt && caller.hasLeft();
        HttpAnswer answer;
        try {
            answer = taken(response, form);
        } catch (HttpMemory.Exhausted | StatusRuntimeException e) {
            if (mayRelease) {
                release(response.getJobsList());
            }
            throw e;
        }
        if (mayRelease && caller.hasLeft() && !isHalfClosed) {
            release(response.getJobsList());
            return taken(response.toBuilder().clearJobs().build(), form);
        }
        return answer;
    }

    private HttpAnswer taken(TakeResponse response, JsonRecordWriter form) {
        long bytes = (long) ChargedResponses.RECORDS_FACTOR * response.getSerializedSize();
        memory.take(bytes + REFUSAL_BYTES * response.getRefusedCount(), bytes);
        var json = new JsonObject();
        json.add("jobs", new JsonArray());
        json.addProperty("lease_ms", ProtoTimes.millis(response.getLease()));
        json.add("refused", refused(response.getRefusedList()));
        var view = views.raw();
        var jobs = response.getJobsList().stream()
                .map(job -> job.toBuilder()
                        .setRecord(view.of(job.getRecord()).record())
                        .build())
                .toList();
        view.annotate(json);
        return AnswerBody.withArray(memory, json, "jobs", jobs, (out, job) -> {
            RecordsJson.write(out, job.getRecord(), form);
            out.name("topic").value(job.getTopic());
            out.name("partition").value(job.getPartition());
            out.name("attempt").value(job.getAttempt());
            out.name("suspect").value(job.getSuspect());
            out.name("receipt").value(text(job.getReceipt()));
        });
    }

    private void release(List<Job> jobs) {
        var request = SettleRequest.newBuilder().setQueue(queue);
        jobs.forEach(job -> request.addSettlementsBuilder()
                .setReceipt(job.getReceipt())
                .setOutcome(JobOutcome.JOB_OUTCOME_RELEASE));
        var _ = service.settle(request.build());
    }

    /// Answers with the status of the first refused receipt, as an append does for its partitions.
    HttpAnswer settle(JsonElement body) throws HttpRefusal {
        var settlements = settlements(JsonFields.of(body, "the request", SETTLE_FIELDS));
        memory.take(REFUSAL_BYTES * settlements.size());
        var refused = service.settle(SettleRequest.newBuilder()
                        .setQueue(queue)
                        .addAllSettlements(settlements)
                        .build())
                .getRefusedList();
        var first = refused.stream().map(RefusedReceipt::getProblem).findFirst();
        var json = new JsonObject();
        first.ifPresent(problem -> json.add("error", HttpErrors.error(problem)));
        json.add("refused", refused(refused));
        return new HttpAnswer(first.map(HttpErrors::status).orElse(200), json);
    }

    private static List<Settlement> settlements(JsonFields request) throws HttpRefusal {
        var settlements = new ArrayList<Settlement>();
        for (var receipt : array(request, "done")) {
            settlements.add(
                    settlement(receipt).setOutcome(JobOutcome.JOB_OUTCOME_DONE).build());
        }
        for (var element : array(request, "settlements")) {
            var fields = JsonFields.of(element, "a settlement", SETTLEMENT_FIELDS);
            var settlement = settlement(fields.get("receipt").orElse(JsonNull.INSTANCE))
                    .setOutcome(outcome(fields.text("outcome").orElse("")));
            fields.duration("duration", DURATION_MAX).map(RecordsJson::proto).ifPresent(settlement::setDuration);
            fields.text("reason").ifPresent(settlement::setReason);
            settlements.add(settlement.build());
        }
        return settlements;
    }

    private static JsonArray array(JsonFields fields, String name) throws HttpRefusal {
        if (fields.get(name).orElseGet(JsonArray::new) instanceof JsonArray array) {
            return array;
        }
        throw HttpRefusal.of("'" + name + "' must be an array");
    }

    private static Settlement.Builder settlement(JsonElement receipt) throws HttpRefusal {
        if (receipt instanceof JsonPrimitive text && text.isString()) {
            return Settlement.newBuilder().setReceipt(RecordsJson.decoded(text.getAsString(), "a receipt"));
        }
        throw HttpRefusal.of("a receipt must be the text that came with its job");
    }

    private static JobOutcome outcome(String text) throws HttpRefusal {
        return switch (text) {
            case "done" -> JobOutcome.JOB_OUTCOME_DONE;
            case "retry" -> JobOutcome.JOB_OUTCOME_RETRY;
            case "bury" -> JobOutcome.JOB_OUTCOME_BURY;
            case "extend" -> JobOutcome.JOB_OUTCOME_EXTEND;
            case "release" -> JobOutcome.JOB_OUTCOME_RELEASE;
            default ->
                throw HttpRefusal.of(
                        "'outcome' must be done, retry, bury, extend or release, not " + SafeText.quoted(text));
        };
    }

    private static Optional<ByteString> requestId(JsonFields fields) throws HttpRefusal {
        try {
            return fields.text("request_id").map(text -> Uuids.bytes(UUID.fromString(text)));
        } catch (IllegalArgumentException e) {
            throw HttpRefusal.of("'request_id' must be a UUID, not "
                    + SafeText.quoted(fields.text("request_id").orElseThrow()));
        }
    }

    private static JsonArray refused(List<RefusedReceipt> receipts) {
        var list = new JsonArray();
        for (var refused : receipts) {
            var json = new JsonObject();
            json.addProperty("receipt", text(refused.getReceipt()));
            json.add("error", HttpErrors.error(refused.getProblem()));
            list.add(json);
        }
        return list;
    }

    private static String text(ByteString receipt) {
        return Base64.getEncoder().encodeToString(receipt.toByteArray());
    }
}
