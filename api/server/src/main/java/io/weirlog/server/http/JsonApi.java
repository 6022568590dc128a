package io.weirlog.server.http;

import com.google.gson.JsonObject;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.HttpConfig;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.memory.Pool;
import io.weirlog.server.schema.SchemaCache;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The JSON API, for `curl` users and the console. It translates requests into calls of this node's gRPC services, so
/// the same limits and errors apply, and any broker can answer.
///
/// Each request waits no longer than its deadline, and holds a body of at most [RequestBody#BYTES_MAX].
/// [RequestPermits] limits their number, and [HttpMemory] what they allocate.
public final class JsonApi {
    static final String PREFIX = "/v1/";

    private final Channel channel;
    private final RpcCalls rpcs;
    private final HttpConfig.Records records;
    private final Masks masks;
    private final SchemaCache schemas;
    private final OriginCheck originCheck;
    private final HttpMemory allMemory;

    /// @param channel a channel to the services of this node
    /// @param ownNames this node's host names, in lower case
    public JsonApi(Channel channel, SchemaCache schemas, Set<String> ownNames, HttpConfig config, MemoryPlan plan) {
        this.channel = channel;
        this.schemas = schemas;
        this.records = config.records();
        this.rpcs = new RpcCalls(!acceptsChanges());
        this.masks = new Masks(config.maskedFields());
        this.originCheck = new OriginCheck(ownNames);
        this.allMemory = new HttpMemory(plan.of(Pool.HTTP), plan.of(Pool.HTTP_WAITING), HttpMemory.WAIT_MAX);
    }

    /// Returns the memory that requests and their unread answers hold.
    public long bytesInUse() {
        return allMemory.bytesInUse();
    }

    private boolean acceptsChanges() {
        return records == HttpConfig.Records.READ_AND_CHANGE;
    }

    /// Refuses the requests of foreign web pages.
    void checkOrigin(HttpCall head) throws HttpRefusal {
        originCheck.keepOut(head);
    }

    HttpAnswer answer(HttpCall call, Optional<String> user) {
        return allMemory.serve(call.client(), user, memory -> answer(call, memory));
    }

    private HttpAnswer answer(HttpCall call, HttpMemory.Account memory) {
        try {
            return routed(call, memory);
        } catch (HttpRefusal refusal) {
            return HttpAnswer.of(refusal);
        } catch (HttpMemory.Exhausted full) {
            return full.answer();
        } catch (StatusRuntimeException e) {
            if (e.getCause() instanceof HttpMemory.Exhausted full) {
                return full.answer();
            }
            return HttpAnswer.of(new HttpRefusal(Problems.fromThrowable(e)));
        } catch (RuntimeException e) {
            return HttpAnswer.of(new HttpRefusal(ServerProblems.unexpected("a request over HTTP", e)));
        }
    }

    private Channel servicesFor(HttpCall call) {
        return call.carriedBy(channel);
    }

    private RecordViews views(HttpCall call, HttpMemory.Account memory) {
        return new RecordViews(servicesFor(call), masks, schemas, memory);
    }

    private HttpAnswer routed(HttpCall call, HttpMemory.Account memory) throws HttpRefusal {
        var path = call.path().substring(PREFIX.length());
        if (path.isEmpty()) {
            only(call, "GET");
            return served();
        }
        if (path.equals("topics") || path.startsWith("topics/")) {
            return topics(call, memory, path.split("/", -1));
        }
        if (path.matches("(queues|groups)/[^/]+")) {
            only(call, "GET");
            query(call, Set.of());
            var backlogs = new BacklogCalls(ChargedResponses.of(servicesFor(call), memory));
            var name = Query.decoded(path.substring(path.indexOf('/') + 1));
            return path.startsWith("queues/") ? backlogs.queue(name) : backlogs.group(name);
        }
        if (path.equals("queues") || path.startsWith("queues/")) {
            return queues(call, memory, path.split("/", -1));
        }
        if (path.startsWith("explain/")) {
            only(call, "GET");
            return explained(call, memory, List.of(path.split("/", -1)));
        }
        if (rpcs.has(path)) {
            only(call, "POST");
            query(call, Set.of());
            return rpcs.call(servicesFor(call), memory, path, RequestBody.json(call, memory));
        }
        throw HttpRefusal.of(404, "nothing is served at this address: /v1/ lists the calls, and /v1/topics the topics");
    }

    private HttpAnswer queues(HttpCall call, HttpMemory.Account memory, String[] path) throws HttpRefusal {
        if (!acceptsChanges()) {
            throw HttpRefusal.of(404, "jobs are not served here: see http.records.enable");
        }
        if (path.length != 3 || !Set.of("put", "take", "settle").contains(path[2])) {
            throw HttpRefusal.of(
                    404, "there are /v1/queues/{queue}/put, /take and /settle, and /v1/QueueService/ListQueues");
        }
        only(call, "POST");
        query(call, Set.of());
        var calls = new QueueCalls(servicesFor(call), views(call, memory), memory, Query.decoded(path[1]));
        return switch (path[2]) {
            case "put" -> calls.put(RequestBody.withRecords(call, memory));
            case "take" -> calls.take(RequestBody.json(call, memory));
            default -> calls.settle(RequestBody.json(call, memory));
        };
    }

    private HttpAnswer explained(HttpCall call, HttpMemory.Account memory, List<String> path) throws HttpRefusal {
        if (path.get(1).equals("user") && !acceptsChanges()) {
            throw HttpRefusal.of(404, "users are not served here: see http.records.enable");
        }
        return new ExplainCalls(ChargedResponses.of(servicesFor(call), memory))
                .explain(path.subList(1, path.size()), call.query());
    }

    private HttpAnswer served() {
        var json = new JsonObject();
        json.addProperty("records", records != HttpConfig.Records.NONE);
        json.addProperty("append", acceptsChanges());
        json.addProperty("masks", !masks.fields().isEmpty());
        json.addProperty("schemas", schemas.isOn());
        json.add("calls", rpcs.names());
        return new HttpAnswer(200, json);
    }

    private HttpAnswer topics(HttpCall call, HttpMemory.Account memory, String[] path) throws HttpRefusal {
        if (records == HttpConfig.Records.NONE) {
            throw HttpRefusal.of(404, "topics and records are not served here: see http.records.enable");
        }
        var calls = new JsonCalls(servicesFor(call), views(call, memory), memory);
        if (path.length == 1) {
            only(call, "GET");
            return calls.topics(query(call, JsonCalls.LIST_PARAMETERS));
        }
        var topic = Query.decoded(path[1]);
        if (path.length == 2) {
            only(call, "GET");
            query(call, Set.of());
            return calls.topic(topic);
        }
        if (path.length == 3 && path[2].equals("records")) {
            only(call, "GET", "POST");
            return records(calls, call, memory, topic);
        }
        if (path.length == 3 && path[2].equals("search")) {
            only(call, "GET", "POST");
            return calls.search(topic, searched(call, memory));
        }
        throw HttpRefusal.of(
                404,
                "there are /v1/topics, /v1/topics/{topic}, and below that /records and /search: check the address");
    }

    /// Reads search parameters from the URL or a POST body. A cursor over hundreds of partitions is too long for a URL.
    private static Query searched(HttpCall call, HttpMemory.Account memory) throws HttpRefusal {
        if (call.method().equals("GET")) {
            return query(call, SearchCalls.PARAMETERS);
        }
        query(call, Set.of());
        return Query.of(RequestBody.json(call, memory), SearchCalls.PARAMETERS);
    }

    private HttpAnswer records(JsonCalls calls, HttpCall call, HttpMemory.Account memory, String topic)
            throws HttpRefusal {
        if (call.method().equals("GET")) {
            return calls.read(topic, query(call, JsonCalls.READ_PARAMETERS));
        }
        if (!acceptsChanges()) {
            throw HttpRefusal.of(403, "records can only be read here: appends need http.records.enable");
        }
        query(call, Set.of());
        return calls.append(topic, RequestBody.withRecords(call, memory));
    }

    private static Query query(HttpCall call, Set<String> known) throws HttpRefusal {
        return Query.of(call.query(), known);
    }

    private static void only(HttpCall call, String... methods) throws HttpRefusal {
        if (!List.of(methods).contains(call.method())) {
            throw HttpRefusal.notAllowed(methods);
        }
    }
}
