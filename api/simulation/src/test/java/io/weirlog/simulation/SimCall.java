package io.weirlog.simulation;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A Consume call of a client to one life of a broker, over a simulated connection: in order, and slow at times.
final class SimCall extends ServerCallStreamObserver<Framed<ConsumeResponse>> {
    /// Messages on their way, from which on the broker has to wait.
    private static final int UNDER_WAY_MAX = 4;

    private final ClusterSim cluster;
    private final SimLife life;
    private final Client client;
    private @Nullable StreamObserver<ConsumeRequest> broker;
    private Runnable onCancel = () -> {};
    private Runnable onReady = () -> {};
    private long lastThereMicros;
    private long lastBackMicros;
    private int underWay;
    private boolean over;
    private boolean isBroken;

    /// The client's end.
    interface Client {
        void received(Framed<ConsumeResponse> message);

        void ended();
    }

    SimCall(ClusterSim cluster, SimLife life, Client client) {
        this.cluster = cluster;
        this.life = life;
        this.client = client;
    }

    SimLife life() {
        return life;
    }

    // The client's side.

    void send(ConsumeRequest request) {
        lastThereMicros = Math.max(lastThereMicros + 1, cluster.world.nowMicros() + cluster.network.delay());
        cluster.world.after(
                lastThereMicros - cluster.world.nowMicros(),
                () -> life.here(() -> {
                    if (!over) {
                        if (broker == null) {
                            broker = life.reads().open(this, task -> life.after(1, task));
                        }
                        broker.onNext(request);
                    }
                }));
    }

    /// Breaks the connection. The broker learns of it, the client knows.
    void cancel() {
        if (!over) {
            over = true;
            life.here(onCancel);
        }
    }

    // The broker's side.

    @Override
    public void onNext(Framed<ConsumeResponse> message) {
        if (isBroken) {
            return;
        }
        Framed<ConsumeResponse> copy;
        try {
            copy = copy(message);
        } catch (IOException e) {
            // The transport can answer a read error only by ending the call.
            isBroken = true;
            onCompleted();
            life.after(0, onCancel);
            return;
        }
        underWay++;
        deliver(() -> {
            underWay--;
            client.received(copy);
            if (underWay == UNDER_WAY_MAX - 1) {
                life.here(onReady);
            }
        });
    }

    private void deliver(Runnable delivery) {
        lastBackMicros = Math.max(lastBackMicros + 1, cluster.world.nowMicros() + cluster.network.delay());
        cluster.world.after(lastBackMicros - cluster.world.nowMicros(), () -> {
            if (!over) {
                delivery.run();
            }
        });
    }

    /// The broker gives the payload back when it has sent it.
    private static Framed<ConsumeResponse> copy(Framed<ConsumeResponse> message) throws IOException {
        if (message.payload().isEmpty()) {
            return Framed.of(message.message());
        }
        var bytes = new ByteArrayOutputStream(message.payload().length());
        message.payload().writeTo(bytes);
        return Framed.of(message.message(), Payload.of(ByteBuffer.wrap(bytes.toByteArray())));
    }

    @Override
    public void onError(Throwable failure) {
        onCompleted();
    }

    @Override
    public void onCompleted() {
        deliver(() -> {
            over = true;
            client.ended();
        });
    }

    @Override
    public boolean isReady() {
        return underWay < UNDER_WAY_MAX;
    }

    @Override
    public boolean isCancelled() {
        return over;
    }

    @Override
    public void setOnCancelHandler(@Nullable Runnable handler) {
        onCancel = Objects.requireNonNull(handler);
    }

    @Override
    public void setOnReadyHandler(@Nullable Runnable handler) {
        onReady = Objects.requireNonNull(handler);
    }

    @Override
    public void request(int count) {
        // Clients of the simulator send little.
    }

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void disableAutoRequest() {}
}
