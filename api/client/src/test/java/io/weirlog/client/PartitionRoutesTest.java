package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PartitionRoutesTest {
    @Test
    void theFirstSourceLeavesCreditForThoseThatConnectLater() throws Exception {
        var options = GroupOptions.builder("g").topic("t").bufferBytes(1000).build();
        try (var first = InMemoryBroker.start();
                var later = InMemoryBroker.start();
                var connections = Loopback.connections(first, Optional.empty())) {
            var routes = new GroupSession(options, connections).routes;
            Await.until("the first source is connected", () -> connections.connect(Address.parse(first.address())));
            routes.renew(Duration.ofHours(1).toNanos());
            routes.offer(served(1), first.address());
            routes.offer(served(2), later.address());

            routes.update();

            assertEquals(
                    List.of(250L),
                    routes.streams().stream()
                            .map(stream -> stream.credit().open().getBytes())
                            .toList());
        }
    }

    private static PartitionReading served(int number) {
        var reading = new PartitionReading(new PartitionRef("t", number), ByteString.EMPTY, number, 0);
        reading.began();
        return reading;
    }
}
