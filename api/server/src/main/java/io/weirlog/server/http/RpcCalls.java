package io.weirlog.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ClientCalls;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.v1.TransactionServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// The calls of the contract that go to and fro once, in protobuf's own JSON: `POST /v1/AdminService/CreateTopic`. So
/// whatever the contract gets can be called over HTTP too.
///
/// Records have addresses of their own, in [JsonCalls]: there people can read them, and fields can be masked.
final class RpcCalls {
    private static final List<ServiceDescriptor> SERVICES = List.of(
            AccessServiceGrpc.getServiceDescriptor(),
            AdminServiceGrpc.getServiceDescriptor(),
            ClusterServiceGrpc.getServiceDescriptor(),
            ConsumerServiceGrpc.getServiceDescriptor(),
            GroupsServiceGrpc.getServiceDescriptor(),
            QuorumServiceGrpc.getServiceDescriptor(),
            TransactionServiceGrpc.getServiceDescriptor());

    /// The calls that change nothing, and tell nothing of users and rights. The contract cannot mark them: a new
    /// `idempotency_level` of a released method counts as a breaking change.
    private static final Set<MethodDescriptor<?, ?>> READING = Set.of(
            AdminServiceGrpc.getListTopicsMethod(),
            AdminServiceGrpc.getDescribeTopicMethod(),
            AdminServiceGrpc.getListReassignmentsMethod(),
            AdminServiceGrpc.getPlanReassignmentMethod(),
            AdminServiceGrpc.getDescribeReplicasMethod(),
            AdminServiceGrpc.getMeasureTopicsMethod(),
            AdminServiceGrpc.getListTopicConfigsMethod(),
            ClusterServiceGrpc.getDescribeClusterMethod(),
            ClusterServiceGrpc.getCheckHealthMethod(),
            ClusterServiceGrpc.getCheckStopMethod(),
            ClusterServiceGrpc.getListDirectoriesMethod(),
            ClusterServiceGrpc.getListClientsMethod(),
            ConsumerServiceGrpc.getListOffsetsMethod(),
            GroupsServiceGrpc.getFetchOffsetsMethod(),
            GroupsServiceGrpc.getListGroupsMethod(),
            GroupsServiceGrpc.getDescribeGroupMethod(),
            QuorumServiceGrpc.getDescribeQuorumMethod(),
            TransactionServiceGrpc.getListTransactionsMethod(),
            TransactionServiceGrpc.getDescribeTransactionMethod());

    /// Longer than any of them may be told to wait.
    private static final long CALL_SECONDS_MAX = 40;

    private final Map<String, Rpc> rpcs = new TreeMap<>();

    private record Rpc(MethodDescriptor<Message, Message> method, Message request) {}

    /// @param onlyReading leaves out what changes anything, and who may do what
    RpcCalls(boolean onlyReading) {
        for (var service : SERVICES) {
            for (var method : service.getMethods()) {
                var name = method.getFullMethodName();
                if (method.getType() == MethodType.UNARY
                        && !name.equals(ConsumerServiceGrpc.getFetchMethod().getFullMethodName())
                        && (!onlyReading || READING.contains(method))) {
                    rpcs.put(name.substring(name.lastIndexOf('.') + 1), rpc(method));
                }
            }
        }
    }

    @SuppressWarnings("unchecked") // All messages of generated services are protobuf's.
    private static Rpc rpc(MethodDescriptor<?, ?> method) {
        var typed = (MethodDescriptor<Message, Message>) method;
        if (typed.getRequestMarshaller() instanceof PrototypeMarshaller<Message> marshaller) {
            return new Rpc(typed, Objects.requireNonNull(marshaller.getMessagePrototype()));
        }
        throw new IllegalStateException(method.getFullMethodName() + " takes no message of protobuf");
    }

    /// As they are called: "AdminService/CreateTopic".
    JsonArray names() {
        var names = new JsonArray();
        rpcs.keySet().forEach(names::add);
        return names;
    }

    boolean has(String name) {
        return rpcs.containsKey(name);
    }

    /// @param services on behalf of whoever asks
    /// @param name one that it has
    HttpAnswer call(Channel services, String name, JsonElement body) throws HttpRefusal {
        var rpc = rpcs.get(name);
        if (rpc == null) {
            throw HttpRefusal.of(404, "there is no call '" + ServerProblems.shortened(name) + "' here");
        }
        var request = rpc.request.newBuilderForType();
        try {
            JsonFormat.parser().merge(body.toString(), request);
        } catch (InvalidProtocolBufferException e) {
            throw HttpRefusal.of(
                    "the body is no " + rpc.request.getDescriptorForType().getName() + ": "
                            + ServerProblems.shortened(String.valueOf(e.getMessage())));
        }
        var options = CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
        var response = ClientCalls.blockingUnaryCall(services, rpc.method, options, request.build());
        try {
            var json = JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
            return new HttpAnswer(200, RequestBody.JSON, json.print(response) + "\n", Map.of());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("an answer has no form in JSON", e);
        }
    }
}
