package io.weirlog.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchResponse;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalCallsTest {
    @Test
    void aCallerGetsThePayloadThatTheServiceHasReleasedSince() throws IOException {
        var memory = ByteBuffer.wrap(new byte[] {7});
        var response = FetchResponse.newBuilder()
                .addPartitions(FetchedPartition.getDefaultInstance())
                .build();
        var service = ServerServiceDefinition.builder(ConsumerServiceGrpc.SERVICE_NAME)
                .addMethod(new DataPlane(BufferSource.HEAP).fetch(), ServerCalls.asyncUnaryCall((_, observer) -> {
                    try (var framed = Framed.of(response, Payload.of(memory, () -> memory.put(0, (byte) 0)))) {
                        observer.onNext(framed);
                    }
                    observer.onCompleted();
                }))
                .build();

        try (var calls = new LocalCalls(List.of(service), Runnable::run)) {
            var fetched = ConsumerServiceGrpc.newBlockingStub(calls.channel()).fetch(FetchRequest.getDefaultInstance());

            assertEquals(7, fetched.getPartitions(0).getBatches().byteAt(0));
        }
    }
}
