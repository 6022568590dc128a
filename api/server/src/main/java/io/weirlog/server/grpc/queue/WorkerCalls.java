package io.weirlog.server.grpc.queue;

import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.grpc.consume.UnreadAnswers;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.Queues;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.Problem;
import java.util.Optional;
import java.util.concurrent.Executor;

/// The dependencies that the calls of all workers share.
///
/// @param unread limits the memory of responses that clients have not read
/// @param executor runs blocking tasks
record WorkerCalls(
        TopicLookup topics,
        Queues queues,
        AuthorizedTakes takes,
        JobDelivery delivery,
        StoredRanges stored,
        OpenStreams streams,
        RequestMemory unread,
        Executor executor) {
    /// Returns a tracker of unread responses for the call that this thread serves.
    UnreadAnswers newUnread() {
        return new UnreadAnswers(unread, Optional.of(RequestOrigin.current().client()));
    }

    static Problem tooMuchUnread() {
        return ServerProblems.overloaded("records that clients were sent and do not read (request.memory.bytes)");
    }
}
