package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeResponse;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ReconnectingStreamTest {

    /// What the owner of a stream does not care for here; another thread closes it while its stream is being
    /// opened.
    private static final class ClosedMeanwhile implements ReconnectingStream.Owner {
        private final ReconnectingStream life;
        private boolean over;

        ClosedMeanwhile(Connections connections) {
            life = new ReconnectingStream(connections, connections::any, this);
        }

        @Override
        public ConsumeStream.Inbox inbox() {
            return new ConsumeStream.Inbox(() -> {}, message -> false, () -> over = true, false);
        }

        @Override
        public ConsumeInitial initial() {
            life.interrupt();
            return ConsumeInitial.getDefaultInstance();
        }

        @Override
        public boolean isForCaller(ConsumeResponse message) {
            return false;
        }

        @Override
        public void tick() {}

        @Override
        public void ended() {}
    }

    @Test
    void aStreamThatIsOpenedDuringTheCloseIsEndedToo() throws Exception {
        try (var broker = InMemoryBroker.start();
                var connections = Loopback.connections(broker, Optional.empty())) {
            var owner = new ClosedMeanwhile(connections);
            assertEquals(Optional.empty(), owner.life.next(TimeUnit.SECONDS.toNanos(10)));
            assertTrue(owner.over, "it would go on for ever");
        }
    }
}
