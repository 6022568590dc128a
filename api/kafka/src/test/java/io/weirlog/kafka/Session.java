package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;

import io.weirlog.kafka.SchemaRequest.Edge;
import io.weirlog.kafka.Script.Step;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.requests.ResponseHeader;

/// One run of a [Script] against one cluster.
final class Session implements AutoCloseable {
    /// Clients repeat a request after these errors.
    private static final Pattern TRANSIENT = Pattern.compile(
            "COORDINATOR_LOAD_IN_PROGRESS|CONCURRENT_TRANSACTIONS|NOT_COORDINATOR|COORDINATOR_NOT_AVAILABLE|NOT_LEADER_OR_FOLLOWER|LEADER_NOT_AVAILABLE|OFFSET_NOT_AVAILABLE");

    /// A request as it was sent, and its answer.
    record Outcome(Step step, int version, Struct request, Answer answer) {}

    private record Sent(Step step, int version, Struct request, String bytes, Wire wire) {}

    private final Variables variables;
    private final Connections connections;
    private final Runnable settle;
    private final Queue<Sent> waiting = new ArrayDeque<>();

    /// @param settle waits until the broker has applied a change of the metadata
    Session(Variables variables, Connections connections, Runnable settle) {
        this.variables = variables;
        this.connections = connections;
        this.settle = settle;
    }

    Outcome ask(Step step, int version, Optional<Edge> edge) throws IOException {
        var request = request(step, version, edge);
        var last = new AtomicReference<>(new Answer());
        await(() -> step.api() + " " + version + " " + step.text() + " " + edge + " settles: " + last.get(), () -> {
            last.set(exchange(step, version, request));
            return isFinal(last.get(), step, edge.isPresent());
        });
        if (step.api().forwardable && !step.reads()) {
            settle.run();
        }
        if (edge.isEmpty()) {
            variables.learn(step, last.get());
        }
        return new Outcome(step, version, request, last.get());
    }

    /// Sends a request that the broker holds back until a later step.
    void begin(Step step, int version) throws IOException {
        waiting.add(send(step, version, request(step, version, Optional.empty())));
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /// Reads the answer to the oldest request of [#begin].
    Outcome finish() throws IOException {
        var sent = waiting.remove();
        var answer = read(sent);
        variables.learn(sent.step(), answer);
        return new Outcome(sent.step(), sent.version(), sent.request(), answer);
    }

    /// Works like [#finish], but repeats the request if the answer lacks what [Step#until] names. Only Kafka needs
    /// this, so Weirlog's first answer is compared. No other request may be waiting behind a repeated one.
    Outcome finishOrRepeat() throws IOException {
        var first = finish();
        return first.answer().toString().contains(first.step().until())
                ? first
                : ask(first.step(), first.version(), Optional.empty());
    }

    private Struct request(Step step, int version, Optional<Edge> edge) {
        return new SchemaRequest(step.values(), variables.of(step.client()), edge).body(step.api(), version);
    }

    private static boolean isFinal(Answer answer, Step step, boolean hasEdge) {
        if (hasEdge) {
            return !answer.errors().matches("COORDINATOR_LOAD_IN_PROGRESS|CONCURRENT_TRANSACTIONS");
        }
        // A transaction in a Prepare state is waiting for its markers.
        return (step.mayBeRefused() || !TRANSIENT.matcher(answer.errors()).matches())
                && !(step.api() == ApiKeys.DESCRIBE_TRANSACTIONS
                        && answer.toString().contains("state=Prepare"))
                && (step.until().isEmpty() || answer.toString().contains(step.until()));
    }

    private Answer exchange(Step step, int version, Struct request) throws IOException {
        try {
            return read(send(step, version, request));
        } catch (EOFException | SocketException e) {
            close();
            return new Answer();
        }
    }

    private Sent send(Step step, int version, Struct request) throws IOException {
        int node = Integer.parseInt(
                step.at().equals("coordinator")
                        ? Objects.requireNonNull(variables.of(step.client()).get("node_id"))
                        : step.at());
        var wire = isWaiting() && !step.waits() ? connections.spare(node) : connections.next(node, step.client());
        var header = wire.header(step.api(), version);
        var head = MessageUtil.toByteBufferAccessor(header.data(), header.headerVersion())
                .buffer();
        var bytes = ByteBuffer.allocate(head.remaining() + request.sizeOf()).put(head);
        request.writeTo(bytes);
        var frame = Wire.framed(bytes.flip());
        wire.send(frame);
        return new Sent(step, version, request, new String(frame, StandardCharsets.ISO_8859_1), wire);
    }

    private Answer read(Sent sent) throws IOException {
        var step = sent.step();
        var frame = sent.wire().readFrame();
        ResponseHeader.parse(frame, step.api().responseHeaderVersion((short) sent.version()));
        var response = step.api().messageType.responseSchemas()[sent.version()].read(frame);
        return new Answer(response, variables.of(step.client()), step.chosen(), sent.bytes());
    }

    /// Closes the connections. The next request opens another.
    @Override
    public void close() throws IOException {
        connections.close();
    }
}
