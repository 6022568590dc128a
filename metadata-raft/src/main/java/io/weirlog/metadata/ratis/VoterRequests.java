package io.weirlog.metadata.ratis;

import io.weirlog.common.AtomicFile;
import io.weirlog.common.BrokerId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/// Intercepts the messages between voters to work around these faults of Ratis 3.3:
///
/// - An append request without a previous entry makes a follower commit one entry too many: for a heartbeat, its own
///   first entry. If that entry is from an earlier term, as when the first election was won twice, the follower rejects
///   the correct entry from then on.
/// - Votes and received snapshots are synced, but their directory entries are not. A power failure right after the
///   reply could lose them.
/// - A voter accepts messages that are addressed to another one, such as after two voters swap addresses. The leader
///   would count its replies for both, and the other voter would receive nothing while the connection lasts.
/// - A follower that is sent an entry again before it has written it acknowledges it at once.
/// - A follower that gets entries over two connections at once fails one of the appends, and counts it as in flight
///   for good. It never stands for election again.
/// - A voter that stops logs an error for each message that still arrives.
final class VoterRequests implements ServerInterceptor {
    private static final long NOTHING = -1;
    private static final long LOOK_NANOS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long WRITE_SECONDS_MAX = 10;
    private static final long CLOSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private final RaftPeerId self;
    private final Path directory;
    private final LongSupplier syncedIndex;
    private final ForeignVoters foreign;
    private final LeaderContact contact;
    private volatile Consumer<BrokerId> broken = _ -> {};

    /// Messages that are being handed to Ratis.
    private final AtomicInteger inFlight = new AtomicInteger();

    /// Held while Ratis takes entries, because its log allows only one appending thread.
    private final ReentrantLock appending = new ReentrantLock();

    private volatile boolean closed;

    /// @param directory where Ratis keeps this voter's votes, log and snapshots, in directories of their own
    /// @param syncedIndex the index of the last entry that is on disk
    VoterRequests(
            RaftPeerId self, Path directory, LongSupplier syncedIndex, ForeignVoters foreign, LeaderContact contact) {
        this.contact = contact;
        this.foreign = foreign;
        this.self = self;
        this.directory = directory;
        this.syncedIndex = syncedIndex;
    }

    /// @param listener receives the sender of each stream of entries that breaks; it must not block
    void onBrokenStream(Consumer<BrokerId> listener) {
        broken = listener;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var answering = new SimpleForwardingServerCall<Q, R>(call) {
            @Override
            public void sendMessage(R answer) {
                if (answer instanceof RequestVoteReplyProto vote
                        && vote.getServerReply().getSuccess()) {
                    syncNames(directory.resolve("current"));
                } else if (answer instanceof InstallSnapshotReplyProto) {
                    syncNames(directory);
                } else if (answer instanceof AppendEntriesReplyProto append
                        && append.getResult() == AppendResult.SUCCESS
                        && append.getMatchIndex() > NOTHING) {
                    awaitSynced(append.getMatchIndex());
                }
                send(answer);
            }

            // A refusal may end the call while Ratis still answers earlier messages on its own threads.
            private boolean ended;

            private synchronized void send(R answer) {
                if (!ended) {
                    super.sendMessage(answer);
                }
            }

            @Override
            public synchronized void sendHeaders(Metadata sent) {
                if (!ended) {
                    super.sendHeaders(sent);
                }
            }

            @Override
            public synchronized void close(Status status, Metadata trailers) {
                if (!ended) {
                    ended = true;
                    super.close(status, trailers);
                }
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(answering, headers)) {
            private boolean refused;
            private Optional<BrokerId> leader = Optional.empty();

            @Override
            public void onMessage(Q message) {
                if (refused) {
                    return;
                }
                inFlight.incrementAndGet();
                try {
                    take(message);
                } finally {
                    inFlight.decrementAndGet();
                }
            }

            private void take(Q message) {
                if (closed) {
                    refuse(Status.UNAVAILABLE.withDescription("controller " + self + " stops"));
                } else if (isForAnother(message)) {
                    refuse(Status.FAILED_PRECONDITION.withDescription(
                            "this is controller " + self + ", and another one was meant"));
                } else if (foreign.haveSent(message)) {
                    refuse(Status.FAILED_PRECONDITION.withDescription(
                            "controller " + self + " has another history of the metadata"));
                } else if (foreign.wouldLoseEntries(message, syncedIndex)) {
                    refuse(Status.FAILED_PRECONDITION.withDescription(
                            "controller " + self + " knows of committed entries that the candidate lacks"));
                } else if (!(message instanceof AppendEntriesRequestProto append)) {
                    super.onMessage(message);
                } else {
                    takeEntries(append);
                }
            }

            @SuppressWarnings("unchecked") // A rewritten message has the type of the original.
            private void takeEntries(AppendEntriesRequestProto append) {
                var sender = RatisMembership.brokerId(
                        RaftPeerId.valueOf(append.getServerRequest().getRequestorId()));
                leader = Optional.of(sender);
                contact.heard(sender, append.getLeaderTerm());
                if (append.getEntriesCount() == 0) {
                    super.onMessage((Q) vouched(append));
                } else if (!appendAlone(() -> super.onMessage((Q) vouched(append)))) {
                    refuse(Status.UNAVAILABLE.withDescription("controller " + self + " still writes earlier entries"));
                }
            }

            private void refuse(Status status) {
                refused = true;
                answering.close(status, new Metadata());
            }

            @Override
            public void onCancel() {
                if (!closed) {
                    leader.ifPresent(broken);
                }
                super.onCancel();
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }
        };
    }

    /// Runs `append` under the lock. Returns false, without running it, if another append holds the lock too long.
    private boolean appendAlone(Runnable append) {
        try {
            if (!appending.tryLock(WRITE_SECONDS_MAX, TimeUnit.SECONDS)) {
                return false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            append.run();
            return true;
        } finally {
            appending.unlock();
        }
    }

    /// Refuses all further messages, and waits a moment for those in flight.
    void close() {
        closed = true;
        long deadlineNanos = System.nanoTime() + CLOSE_NANOS_MAX;
        while (inFlight.get() > 0 && System.nanoTime() - deadlineNanos < 0) {
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    /// Whether the message is addressed to another voter. The sender reconnects once it finds that voter silent
    /// ([SilentVoters]).
    boolean isForAnother(Object message) {
        var meant = switch (message) {
            case RequestVoteRequestProto vote -> vote.getServerRequest().getReplyId();
            case AppendEntriesRequestProto append -> append.getServerRequest().getReplyId();
            case InstallSnapshotRequestProto snapshot ->
                snapshot.getServerRequest().getReplyId();
            case StartLeaderElectionRequestProto election ->
                election.getServerRequest().getReplyId();
            case ReadIndexRequestProto read -> read.getServerRequest().getReplyId();
            default -> ByteString.EMPTY;
        };
        return !meant.isEmpty() && !meant.equals(self.toByteString());
    }

    /// Waits until the entry at `index` is on disk, which it nearly always is already.
    private void awaitSynced(long index) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(WRITE_SECONDS_MAX);
        while (syncedIndex.getAsLong() < index) {
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw new IllegalStateException("the entry " + index + " was not written within " + WRITE_SECONDS_MAX
                        + " s, and is not acknowledged");
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    private static void syncNames(Path directory) {
        try {
            AtomicFile.syncDirectory(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("could not sync before answering another voter", e);
        }
    }

    /// Caps the commit index of a request without a previous entry at the last entry that it carries. Such a request
    /// proves nothing about the follower's other entries.
    static AppendEntriesRequestProto vouched(AppendEntriesRequestProto append) {
        if (append.hasPreviousLog()) {
            return append;
        }
        int entries = append.getEntriesCount();
        long last = entries == 0 ? NOTHING : append.getEntries(entries - 1).getIndex();
        return append.getLeaderCommit() <= last
                ? append
                : append.toBuilder().setLeaderCommit(last).build();
    }
}
