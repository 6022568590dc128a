package io.weirlog.server.grpc.consume;

import io.grpc.stub.ServerCallStreamObserver;

/// Stops reading a stream's requests when its client stops reading the answers. Runs on the stream's sequential
/// executor.
///
/// A client may commit or release partitions while records wait for it. So reading continues after the transport is
/// full, and stops before many answers pile up.
final class RequestFlowControl {
    static final int UNREAD_ANSWERS_MAX = 1_000;

    private final ServerCallStreamObserver<?> responses;
    /// The number of messages sent while the transport was full.
    private int unreadAnswers;
    /// Whether reading the next request is deferred until the transport has room.
    private boolean due;

    RequestFlowControl(ServerCallStreamObserver<?> responses) {
        this.responses = responses;
    }

    /// Must be called before each message is sent.
    void sending() {
        if (!responses.isReady()) {
            unreadAnswers++;
        }
    }

    int unreadAnswers() {
        return unreadAnswers;
    }

    /// Asks for the next request, or defers that if too many answers are unread.
    void next() {
        due = unreadAnswers >= UNREAD_ANSWERS_MAX;
        if (!due) {
            responses.request(1);
        }
    }

    /// Asks for a deferred request if the transport has room again.
    void lookAgain() {
        if (responses.isReady()) {
            unreadAnswers = 0;
            if (due) {
                next();
            }
        }
    }
}
