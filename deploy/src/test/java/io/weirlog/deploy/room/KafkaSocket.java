package io.weirlog.deploy.room;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/// One connection to the Kafka port. Unlike Kafka's clients it repeats nothing, so a test sees each refusal.
final class KafkaSocket implements AutoCloseable {
    private final Socket socket;

    KafkaSocket(String host, int port) throws IOException {
        socket = new Socket(host, port);
        socket.setSoTimeout((int) SmallNode.PATIENCE.toMillis());
        socket.setTcpNoDelay(true);
    }

    <T extends ApiMessage> T ask(ApiMessage request, int version, Class<T> answerType) throws IOException {
        var header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "room", 1);
        var body = RequestUtils.serialize(header.data(), header.headerVersion(), request, header.apiVersion());
        var frame = ByteBuffer.allocate(Integer.BYTES + body.remaining()).putInt(body.remaining());
        socket.getOutputStream().write(frame.put(body).array());
        var input = new DataInputStream(socket.getInputStream());
        var answer = new byte[input.readInt()];
        input.readFully(answer);
        return answerType.cast(
                AbstractResponse.parseResponse(ByteBuffer.wrap(answer), header).data());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
