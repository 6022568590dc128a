package io.weirlog.kafka;

import static io.weirlog.testing.Await.await;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.ResponseHeader;

/// One run of a [Script] against one cluster. It keeps the ids and epochs that this cluster has handed out.
final class Session implements AutoCloseable {
    /// Clients repeat a request after these errors.
    private static final Pattern TRANSIENT = Pattern.compile(
            "COORDINATOR_LOAD_IN_PROGRESS|CONCURRENT_TRANSACTIONS|NOT_COORDINATOR|COORDINATOR_NOT_AVAILABLE|NOT_LEADER_OR_FOLLOWER|LEADER_NOT_AVAILABLE|OFFSET_NOT_AVAILABLE");

    private static final Map<ApiKeys, List<String>> HANDED_OUT = Map.of(
            ApiKeys.METADATA,
            List.of("topic_id", "leader_epoch"),
            ApiKeys.DESCRIBE_CLUSTER,
            List.of("cluster_id"),
            ApiKeys.FIND_COORDINATOR,
            List.of("node_id"),
            ApiKeys.INIT_PRODUCER_ID,
            List.of("producer_id", "producer_epoch"),
            ApiKeys.END_TXN,
            List.of("producer_id", "producer_epoch"),
            ApiKeys.JOIN_GROUP,
            List.of("member_id", "generation_id"),
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            List.of("member_id", "member_epoch"),
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            List.of("member_id", "member_epoch"));

    private final Map<String, String> variables = new HashMap<>(Map.of(
            "topic_id", new Uuid(5, 5).toString(),
            "leader_epoch", "0",
            "producer_id", "-1",
            "producer_epoch", "-1",
            "member_id", "",
            "generation_id", "-1",
            "member_epoch", "0"));
    private final IntUnaryOperator ports;
    private final Runnable settle;
    private final Map<Integer, Wire> wires = new HashMap<>();

    /// @param own the prefix of all names that belong to this run
    /// @param ports of the nodes, by id
    /// @param settle waits until the broker has applied a change of the metadata
    Session(String own, String topic, IntUnaryOperator ports, Runnable settle) {
        this.ports = ports;
        this.settle = settle;
        variables.put("own", own);
        variables.put("topic", topic);
    }

    Answer ask(Script.Step step, int version, Optional<SchemaRequest.Edge> edge) throws IOException {
        var body = new SchemaRequest(step.values(), variables, edge).body(step.api(), version);
        var last = new AtomicReference<>(new Answer());
        await(() -> step.api() + " " + version + " " + step.text() + " " + edge + " settles: " + last.get(), () -> {
            last.set(exchange(step, version, body.duplicate()));
            return isFinal(last.get(), step, edge.isPresent());
        });
        var answer = last.get();
        if (step.api().forwardable && !step.reads()) {
            settle.run();
        }
        if (edge.isEmpty() && answer.errors().matches("NONE|MEMBER_ID_REQUIRED")) {
            learn(step.api(), answer);
        }
        return answer;
    }

    private static boolean isFinal(Answer answer, Script.Step step, boolean hasEdge) {
        if (hasEdge) {
            return !answer.errors().matches("COORDINATOR_LOAD_IN_PROGRESS|CONCURRENT_TRANSACTIONS");
        }
        // A transaction in a Prepare state is waiting for its markers.
        return (step.mayBeRefused() || !TRANSIENT.matcher(answer.errors()).matches())
                && !(step.api() == ApiKeys.DESCRIBE_TRANSACTIONS
                        && answer.toString().contains("state=Prepare"))
                && (step.until().isEmpty() || answer.toString().contains(step.until()));
    }

    private void learn(ApiKeys api, Answer answer) {
        for (var name : HANDED_OUT.getOrDefault(api, List.of())) {
            var value = answer.firstValues().get(name);
            if (value != null) {
                var before = variables.put(name, value);
                if (before != null && !before.equals(value)) {
                    variables.put("former_" + name, before);
                }
            }
        }
    }

    private Answer exchange(Script.Step step, int version, ByteBuffer body) throws IOException {
        var api = step.api();
        int node = Integer.parseInt(
                step.at().equals("coordinator") ? Objects.requireNonNull(variables.get("node_id")) : step.at());
        var wire = wires.get(node);
        if (wire == null) {
            wire = new Wire(ports.applyAsInt(node));
            wires.put(node, wire);
        }
        var header = wire.header(api, version);
        var head = MessageUtil.toByteBufferAccessor(header.data(), header.headerVersion())
                .buffer();
        var request = ByteBuffer.allocate(head.remaining() + body.remaining())
                .put(head)
                .put(body);
        try {
            wire.send(Wire.framed(request.flip()));
            var frame = wire.readFrame();
            ResponseHeader.parse(frame, api.responseHeaderVersion((short) version));
            var response = api.messageType.responseSchemas()[version].read(frame);
            return new Answer(
                    response, variables, step.chosen(), new String(request.array(), StandardCharsets.ISO_8859_1));
        } catch (EOFException | SocketException e) {
            close();
            return new Answer();
        }
    }

    /// Closes the connections. The next request opens another.
    @Override
    public void close() throws IOException {
        for (var wire : wires.values()) {
            wire.reset();
        }
        wires.clear();
    }
}
