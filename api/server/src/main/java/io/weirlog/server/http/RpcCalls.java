package io.weirlog.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.stub.ClientCalls;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.Rpc;
import io.weirlog.server.grpc.RpcTable;
import io.weirlog.v1.Change;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.TrashServiceGrpc;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// Exposes unary RPCs in protobuf's JSON mapping: `POST /v1/AdminService/CreateTopic`. So a new RPC needs no HTTP code
/// of its own.
///
/// Records have separate endpoints in [JsonCalls], which show them in readable form and can mask fields.
final class RpcCalls {

    /// This deadline exceeds any wait that these RPCs accept.
    private static final long CALL_SECONDS_MAX = 40;

    /// Protobuf's own parser gets these durations, because it also takes fractions and signs.
    private static final Pattern SECONDS = Pattern.compile("[^a-z ]*s");

    private static final java.time.Duration DURATION_MAX = java.time.Duration.ofDays(36_500);

    /// No request has a duration below this many objects and arrays.
    private static final int NESTING_MAX = 10;

    /// The only stream that is offered. It sends few messages, and the same request continues it after the deadline.
    private static final MethodDescriptor<?, ?> RESTORE_TRASH = TrashServiceGrpc.getRestoreTrashMethod();

    /// A confirmed plan returns the response of its call as an `Any`.
    private static final TypeRegistry TYPES =
            TypeRegistry.newBuilder().add(Change.getDescriptor()).build();

    private final Map<String, Offered> rpcs = new TreeMap<>();

    private record Offered(MethodDescriptor<Message, Message> method, Message request, boolean onlyReads) {}

    /// @param onlyReading whether to leave out RPCs that change state or show users and their rights
    RpcCalls(boolean onlyReading) {
        for (var row : RpcTable.table()) {
            boolean whenEnabled =
                    row.http() == Rpc.Http.WHEN_ENABLED || row.descriptor().equals(RESTORE_TRASH);
            if (row.http() == Rpc.Http.ALWAYS || (whenEnabled && !onlyReading)) {
                rpcs.put(row.method().substring(row.method().lastIndexOf('.') + 1), rpc(row));
            }
        }
    }

    @SuppressWarnings("unchecked") // All messages of generated services are protobuf's.
    private static Offered rpc(Rpc row) {
        var method = row.descriptor();
        var typed = (MethodDescriptor<Message, Message>) method;
        if (typed.getRequestMarshaller() instanceof PrototypeMarshaller<Message> marshaller) {
            // A heartbeat needs only the right to read, but it joins a group.
            boolean onlyReads = row.kind() == Rpc.Kind.MONITORING
                    || (row.kind() == Rpc.Kind.READING && !method.equals(GroupsServiceGrpc.getHeartbeatMethod()));
            return new Offered(typed, Objects.requireNonNull(marshaller.getMessagePrototype()), onlyReads);
        }
        throw new IllegalStateException(method.getFullMethodName() + " takes no message of protobuf");
    }

    /// Returns the names of the exposed RPCs, such as "AdminService/CreateTopic".
    JsonArray names() {
        var names = new JsonArray();
        rpcs.keySet().forEach(names::add);
        return names;
    }

    boolean has(String name) {
        return rpcs.containsKey(name);
    }

    /// Rewrites durations such as `7d` in seconds, which is the only unit of protobuf's JSON.
    private static void convertDurations(JsonElement json, Descriptor type, int levels) throws HttpRefusal {
        if (levels == 0) {
            return;
        }
        if (json instanceof JsonArray array) {
            for (var element : array) {
                convertDurations(element, type, levels - 1);
            }
        } else if (json instanceof JsonObject object) {
            for (var field : type.getFields()) {
                var name = object.has(field.getName()) ? field.getName() : field.getJsonName();
                if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE || !object.has(name)) {
                    continue;
                }
                if (!field.getMessageType().equals(Duration.getDescriptor())) {
                    convertDurations(object.get(name), field.getMessageType(), levels - 1);
                } else if (object.get(name) instanceof JsonPrimitive given
                        && !SECONDS.matcher(given.getAsString()).matches()) {
                    var duration = JsonFields.duration(name, given.getAsString(), DURATION_MAX);
                    object.addProperty(
                            name, BigDecimal.valueOf(duration.toMillis(), 3).toPlainString() + "s");
                }
            }
        }
    }

    /// @param services a channel that carries the client's identity
    /// @param name the name of an exposed RPC
    HttpAnswer call(Channel services, HttpMemory.Account memory, String name, JsonElement body) throws HttpRefusal {
        var rpc = rpcs.get(name);
        if (rpc == null) {
            throw HttpRefusal.of(404, "there is no call '" + ServerProblems.shortened(name) + "' here");
        }
        var request = rpc.request.newBuilderForType();
        convertDurations(body, rpc.request.getDescriptorForType(), NESTING_MAX);
        try {
            JsonFormat.parser().merge(body.toString(), request);
        } catch (InvalidProtocolBufferException e) {
            throw HttpRefusal.of("the body is not a valid "
                    + rpc.request.getDescriptorForType().getName() + ": "
                    + ServerProblems.shortened(String.valueOf(e.getMessage())));
        }
        // An export has the hashes of keys and the reasons of deaths, which no mask would hide.
        if (request instanceof DescribeQueueRequest.Builder describing && describing.getExport()) {
            throw HttpRefusal.of("a queue is exported only over gRPC");
        }
        var options = CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
        var json = JsonFormat.printer()
                .usingTypeRegistry(TYPES)
                .preservingProtoFieldNames()
                .omittingInsignificantWhitespace();
        if (rpc.onlyReads) {
            var charged = ChargedResponses.of(services, memory);
            var response = ClientCalls.blockingUnaryCall(charged, rpc.method, options, request.build());
            return AnswerBody.json(memory, out -> json.appendTo(response, out));
        }
        // This call may change something, so its answer is never refused: 429 would say that nothing has happened.
        try {
            if (rpc.method.equals(RESTORE_TRASH)) {
                var all = new StringJoiner(",", "{\"responses\":[", "]}\n");
                var responses = ClientCalls.blockingServerStreamingCall(services, rpc.method, options, request.build());
                while (responses.hasNext()) {
                    all.add(json.print(responses.next()));
                }
                return new HttpAnswer(200, RequestBody.JSON, all.toString(), Map.of());
            }
            var response = ClientCalls.blockingUnaryCall(services, rpc.method, options, request.build());
            return new HttpAnswer(200, RequestBody.JSON, json.print(response) + "\n", Map.of());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("an answer has no form in JSON", e);
        }
    }
}
