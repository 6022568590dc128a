package io.weirlog.server.grpc.admin;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.Verdicts;
import io.weirlog.v1.BrokerStanding;
import io.weirlog.v1.WatchBrokersResponse;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves `WatchBrokers`: streams of this broker's [Verdicts]. Each message is complete, so a client that reads slowly
/// gets only the newest one, and no stream has a queue. Thread-safe.
public final class BrokerWatches implements Verdicts.Listener, OpenStreams.OpenStream {
    private final BrokerId self;
    private final Verdicts verdicts;
    private final Supplier<MetadataImage> image;
    private final Verdicts.Timer timer;
    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isDue = new AtomicBoolean();
    private volatile boolean stopping;

    public BrokerWatches(BrokerId self, Verdicts verdicts, Supplier<MetadataImage> image, Verdicts.Timer timer) {
        this.self = self;
        this.verdicts = verdicts;
        this.image = image;
        this.timer = timer;
    }

    void open(StreamObserver<WatchBrokersResponse> responses) {
        var call = (ServerCallStreamObserver<WatchBrokersResponse>) responses;
        var watch = new Watch(call);
        call.setOnCancelHandler(() -> watches.remove(watch));
        call.setOnReadyHandler(watch::send);
        synchronized (this) {
            watches.add(watch);
            // A first message tells the client that this broker serves again.
            if (!stopping) {
                watch.offer(message());
            }
        }
        if (stopping) {
            watch.end();
        }
    }

    /// Leaves the sending to the timer, because thousands of streams would delay the metadata's thread.
    @Override
    public void changed(Verdicts.View before, Verdicts.View now) {
        if (isDue.compareAndSet(false, true)) {
            try {
                var _ = timer.later(this::tellAll, 0);
            } catch (RejectedExecutionException stopped) {
                drain(Duration.ZERO);
            }
        }
    }

    /// The lock keeps an older message from following a newer one.
    private synchronized void tellAll() {
        isDue.set(false);
        var message = message();
        watches.forEach(watch -> watch.offer(message));
    }

    private WatchBrokersResponse message() {
        var view = verdicts.current();
        var message = WatchBrokersResponse.newBuilder()
                .setBrokerId(self.value())
                .setCutOff(view.cutOff())
                .setMetadataIndex(view.metadataIndex());
        for (var broker : image.get().brokers()) {
            message.addBrokers(BrokerStanding.newBuilder()
                    .setBrokerId(broker.id().value())
                    .setAddress(TopicLookup.clientAddress(broker))
                    .setRack(broker.rack().orElse(""))
                    .setFenced(view.fenced().containsKey(broker.id()))
                    .setDemoted(view.demoted().contains(broker.id())));
        }
        return message.build();
    }

    @Override
    public void heartbeat() {
        // A watch sends none, so that it costs an idle broker nothing. A second broker reports this one's silence.
    }

    /// Ends all watches at once, since the node waits for open calls.
    @Override
    public void drain(Duration grace) {
        stopping = true;
        watches.forEach(Watch::end);
    }

    private final class Watch {
        private final ServerCallStreamObserver<WatchBrokersResponse> call;
        private @Nullable WatchBrokersResponse unsent;
        private boolean ended;

        Watch(ServerCallStreamObserver<WatchBrokersResponse> call) {
            this.call = call;
        }

        synchronized void offer(WatchBrokersResponse message) {
            unsent = message;
            send();
        }

        synchronized void send() {
            var message = unsent;
            if (message != null && !ended && call.isReady()) {
                unsent = null;
                call.onNext(message);
            }
        }

        synchronized void end() {
            watches.remove(this);
            if (!ended) {
                ended = true;
                call.onError(Problems.toStatus(ServerProblems.shuttingDown()));
            }
        }
    }
}
