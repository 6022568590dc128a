package io.weirlog.server.grpc.consume;

import io.grpc.stub.ServerCallStreamObserver;

/// Takes a client's requests one after the other, as long as it reads what it is answered. On the stream's
/// sequential executor.
///
/// A client may send commits, or say what it has let go, while records wait for it that it has asked for. So
/// requests do not stop with the first answer that the transport has no room for, but before these answers become
/// many.
final class RequestFlowControl {
    static final int UNREAD_ANSWERS_MAX = 1_000;

    private final ServerCallStreamObserver<?> responses;
    /// Sent while the transport had no room.
    private int unreadAnswers;
    /// The next request has been due since then.
    private boolean due;

    RequestFlowControl(ServerCallStreamObserver<?> responses) {
        this.responses = responses;
    }

    /// A message is about to be sent.
    void sending() {
        if (!responses.isReady()) {
            unreadAnswers++;
        }
    }

    /// The former request is done with.
    void next() {
        due = unreadAnswers >= UNREAD_ANSWERS_MAX;
        if (!due) {
            responses.request(1);
        }
    }

    /// The transport may have room again.
    void lookAgain() {
        if (responses.isReady()) {
            unreadAnswers = 0;
            if (due) {
                next();
            }
        }
    }
}
