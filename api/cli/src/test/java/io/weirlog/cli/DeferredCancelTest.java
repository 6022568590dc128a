package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.stub.StreamObserver;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.v1.CheckStopRequest;
import io.weirlog.v1.CheckStopResponse;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DrainBrokerRequest;
import io.weirlog.v1.DrainBrokerResponse;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The controller defers the cancel of a drain for a broker that is silent and not yet fenced.
class DeferredCancelTest {
    private static final class Deferring extends ClusterServiceGrpc.ClusterServiceImplBase {
        @Override
        public void drainBroker(DrainBrokerRequest request, StreamObserver<DrainBrokerResponse> answer) {
            answer.onNext(DrainBrokerResponse.getDefaultInstance());
            answer.onCompleted();
        }

        @Override
        public void checkStop(CheckStopRequest request, StreamObserver<CheckStopResponse> answer) {
            answer.onNext(CheckStopResponse.newBuilder().setDraining(true).build());
            answer.onCompleted();
        }
    }

    @Test
    void aBrokerThatStillDrainsIsNotReportedAsInService() throws IOException {
        var server = Loopback.serve(new Deferring().bindService());
        try {
            var said = Console.run("broker", "drain", "2", "--cancel", "-b", "127.0.0.1:" + server.getPort());
            assertEquals(
                    List.of("broker 2 stays drained until its next heartbeat reaches the controller"), said.lines());
        } finally {
            server.shutdownNow();
        }
    }
}
