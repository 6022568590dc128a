package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.TestNode;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Requests in which some bytes are wrong: each is answered or ends its connection, and the next client notices
/// nothing.
///
/// The long run is `-Dweirlog.fuzz.requests=100000`.
@Tag("slow")
class DamagedRequestsTest {
    private static final int COUNT = Integer.getInteger("weirlog.fuzz.requests", 2_000);
    private static final int LAST = 123_456_789;

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException {
        node = KafkaSetup.in(folder).start();
        node.create(Samples.TOPIC, 1);
    }

    @Test
    void harmNobody() throws IOException {
        var seed = new Random().nextLong();
        var random = new Random(seed);
        var requests = requests();
        for (var i = 0; i < COUNT; i++) {
            var damaged = damage(requests.get(random.nextInt(requests.size())).clone(), random);
            try (var client = Wire.to(node)) {
                client.send(Wire.framed(ByteBuffer.wrap(damaged)));
                awaitAnswerOrEnd(client);
            } catch (IOException e) {
                throw new AssertionError("seed " + seed + ", request " + i, e);
            }
        }
        try (var client = Wire.to(node)) {
            var answer = client.ask(ApiKeys.METADATA, 12, Samples.request(ApiKeys.METADATA, 12));
            // A damaged request may be a valid one, and delete the topic.
            assertTrue(
                    Set.of(Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION)
                            .containsAll(answer.errorCounts().keySet()),
                    () -> "seed " + seed + ": " + answer);
        }
    }

    private static List<byte[]> requests() {
        var requests = new ArrayList<byte[]>();
        for (var api : KafkaSide.of(node).apis().all()) {
            for (int version = api.minVersion(); version <= api.maxVersion(); version++) {
                var header = new RequestHeader(api.key(), (short) version, "damaged", 1);
                var body = Samples.request(api.key(), version);
                requests.add(RequestUtils.serialize(header.data(), header.headerVersion(), body, (short) version)
                        .array());
            }
        }
        return requests;
    }

    private static byte[] damage(byte[] request, Random random) {
        for (var changes = 1 + random.nextInt(3); changes > 0; changes--) {
            request[random.nextInt(request.length)] = (byte) random.nextInt(256);
        }
        var length = random.nextInt(4) == 0 ? 8 + random.nextInt(request.length - 8) : request.length;
        return Arrays.copyOf(request, length);
    }

    /// The question behind it is answered, unless the connection has ended.
    private static void awaitAnswerOrEnd(Wire client) throws IOException {
        try {
            var last = new RequestHeader(ApiKeys.API_VERSIONS, (short) 0, "damaged", LAST);
            client.send(Wire.framed(last, Samples.request(ApiKeys.API_VERSIONS, 0)));
            while (client.readFrame().getInt() != LAST) {}
        } catch (EOFException | SocketException e) {
            // It has ended.
        }
    }
}
