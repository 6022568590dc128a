package io.weirlog.server.peer;

import static io.weirlog.server.SomeBrokers.brokerImage;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.server.tls.NodeTls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BrokerFanOutTest {
    private static final BrokerId SELF = new BrokerId(1);

    private static MetadataImage alone() {
        var self = brokerImage(SELF, 1, false);
        return MetadataImage.of(MetadataState.EMPTY.followed(1, List.of(new MetadataEvent.BrokerRegistered(self))));
    }

    /// As when it looks at a disk that gives no answer.
    @Test
    void theBrokerThatAsksMayHangItself() throws Exception {
        var disk = new CountDownLatch(1);
        try (var executor = Executors.newVirtualThreadPerTaskExecutor();
                var connections = new NodeConnections(NodeTls.off(new SimpleMeterRegistry()), executor)) {
            var fanOut =
                    new BrokerFanOut(new NodeIdentity("cluster", SELF), connections, executor, Duration.ofMillis(50));
            try {
                var answers = fanOut.ask(alone(), _ -> true, () -> hang(disk), (_, _) -> "another's answer")
                        .get(30, TimeUnit.SECONDS);
                assertEquals(List.of(SELF), answers.silent());
            } finally {
                disk.countDown();
            }
        }
    }

    private static String hang(CountDownLatch disk) {
        try {
            disk.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return "too late";
    }
}
