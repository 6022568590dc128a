package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.kafka.Samples.assertServed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.request.Throttle;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// As many connections as the limit on open files allows, up to 10,000. Both ends of each are in this process.
@Tag("slow")
class ManyConnectionsTest {
    private static final int CONNECTIONS_MAX = 10_000;
    private static final int SPARE_FILES = 200;
    /// Opened before their answers are read. A full backlog would delay a connection by a second.
    private static final int AT_ONCE = 100;
    /// Of heap and of the network's buffers, for both ends.
    private static final int BYTES_PER_CONNECTION_MAX = 8 * 1024;
    /// Loaded classes, pools, and the memory for requests.
    private static final int FIXED_BYTES_MAX = 16 << 20;

    private static final int SMALL_REQUEST_BYTES = 1_000;
    /// These announce requests of the largest size, together far more than the port has memory for.
    private static final int GREEDY = 100;

    private static final byte[] REQUEST = Wire.framed(
            new RequestHeader(ApiKeys.API_VERSIONS, (short) 0, "many", 0), Samples.request(ApiKeys.API_VERSIONS, 0));

    @Test
    void theyTakeBoundedMemoryAndAnotherClientIsServed() throws IOException {
        var count = affordable();
        var crowd = new ArrayList<Wire>();
        try (var log = LogLines.collect();
                var port = new OpenPort(Throttle.NONE, OpenPort.REAL_TIME, count + 1);
                var other = port.connect()) {
            assertServed(other);
            var bytesBefore = usedBytes();
            try {
                while (crowd.size() < count) {
                    join(port, crowd, Math.min(AT_ONCE, count - crowd.size()));
                    assertServed(other);
                }
                assertEquals(count + 1, port.connections());
                await(() -> port.memory.bytesInUse() == 2L * OpenPort.REQUEST_BYTES_MAX);
                var grown = usedBytes() - bytesBefore;
                System.out.println(count + " connections take " + grown + " bytes");
                assertTrue(grown < FIXED_BYTES_MAX + (long) count * BYTES_PER_CONNECTION_MAX, grown + " bytes");

                try (var surplus = port.connect()) {
                    assertTrue(surplus.isClosed());
                }
                var line = log.only("was refused");
                assertTrue(line.contains("client.max.connections"), line);
                assertServed(other);
            } finally {
                for (var client : crowd) {
                    client.reset();
                }
            }
            await(() -> port.connections() == 1 && port.memory.bytesInUse() == 0);
            try (var later = port.connect()) {
                assertServed(later);
            }
        }
    }

    private static int affordable() {
        var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        var free = system.getMaxFileDescriptorCount() - system.getOpenFileDescriptorCount() - SPARE_FILES;
        return (int) Math.min(CONNECTIONS_MAX, free / 2);
    }

    /// Each new client is answered once, and stops in the middle of its second request.
    private static void join(OpenPort port, List<Wire> crowd, int count) throws IOException {
        var first = crowd.size();
        for (var i = first; i < first + count; i++) {
            var client = port.connect();
            crowd.add(client);
            client.send(ByteBuffer.allocate(REQUEST.length + SMALL_REQUEST_BYTES / 2)
                    .put(REQUEST)
                    .putInt(i < GREEDY ? OpenPort.REQUEST_BYTES_MAX : SMALL_REQUEST_BYTES)
                    .array());
        }
        for (var client : crowd.subList(first, crowd.size())) {
            assertTrue(client.readFrame().hasRemaining());
        }
    }

    private static long usedBytes() {
        var memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        var buffers = ((ByteBufAllocatorMetricProvider) ByteBufAllocator.DEFAULT).metric();
        return memory.getHeapMemoryUsage().getUsed() + buffers.usedDirectMemory();
    }
}
