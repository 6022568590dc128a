package io.weirlog.metadata.ratis;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.FormerLeader;
import io.weirlog.metadata.MembershipResult;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumDescription;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.QuorumStartException;
import io.weirlog.metadata.QuorumStartException.Reason;
import io.weirlog.metadata.QuorumTls;
import io.weirlog.metadata.StateDivergedException;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.VoterAddresses;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.codec.ReplyCodec;
import io.weirlog.metadata.core.MetadataState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One member of the metadata quorum: a Raft server with the metadata machine.
public final class RatisNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RatisNode.class);
    private static final Duration CLOSE_WAIT_MAX = Duration.ofSeconds(10);
    private static final int ANSWERS_IDLE_SECONDS_MAX = 10;

    private final QuorumConfig config;
    private final RaftGroup group;
    private final RaftPeerId ownId;
    private final Attempts attempts = new Attempts();
    private final StateChecks checks;
    private final RatisStateMachine machine;
    private final MeterRegistry meters;
    private final Timer commits;
    private final RaftServer server;
    private final RatisMembership membership;
    private final VoterRoutes routes;
    private final VoterConnections connections;
    private final VoterRequests requests;
    private final VoterWatch watch;
    private final LeaderContact contact = new LeaderContact(VoterWatch::nowMillis);
    /// Delivers Ratis' replies in order, outside its threads. Ratis replies while it holds locks, and a new request
    /// waits for its other threads, so a request from within a callback would deadlock. The thread exits when idle.
    private final ThreadPoolExecutor answers;

    private RatisNode(
            QuorumConfig config, Path raftDirectory, boolean joins, MeterRegistry meters, NodeListener listener)
            throws IOException {
        this.config = config;
        // These peers apply only to the first start. A joining node has none, and an existing log overrides them.
        this.group = RaftGroup.valueOf(
                RaftGroupId.valueOf(config.clusterId()),
                joins
                        ? List.of()
                        : config.voters().stream().map(RatisMembership::peer).toList());
        this.ownId = RatisMembership.peerId(config.nodeId());
        this.answers = new ThreadPoolExecutor(
                1,
                1,
                ANSWERS_IDLE_SECONDS_MAX,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("metadata-answers").factory());
        answers.allowCoreThreadTimeOut(true);
        this.checks = new StateChecks(
                config.tuning().stateCheckEntries(),
                () -> role() instanceof QuorumRole.Active,
                command -> {
                    var _ = submit(command);
                },
                cause -> diverged(cause, listener));
        this.machine = new RatisStateMachine(listener, attempts, checks);
        this.meters = meters;
        this.commits = Timer.builder("weirlog.metadata.commit")
                .description("Time from proposing a command to applying it, on the active controller")
                .publishPercentileHistogram()
                .register(meters);
        RatisMeters.route(ownId.toString(), meters);
        var parameters = new Parameters();
        // This secures the outgoing connections. PeersOnly sets up the port.
        config.tls()
                .filter(QuorumTls::outgoing)
                .ifPresent(tls -> GrpcConfigKeys.TLS.setConf(parameters, RatisSettings.tls(tls)));
        var own = raftDirectory.resolve(config.clusterId().toString());
        RaftLogFile.requireNoEntriesBehindDamage(own.resolve("current"));
        FormerWrites.makeDurable(own.resolve("current"));
        this.requests = new VoterRequests(
                ownId,
                own,
                this::syncedIndex,
                new ForeignVoters(this::term, listener::isApart, listener::reportedCommitEnd),
                contact);
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, new PeersOnly(config.tls(), requests));
        this.server = RaftServer.newBuilder()
                .setServerId(ownId)
                .setGroup(group)
                .setStateMachine(machine)
                // Creates the directory only if it is missing. QuorumDirectory has already ruled out a lost one.
                .setOption(StartupOption.RECOVER)
                .setProperties(RatisSettings.of(config, raftDirectory))
                .setParameters(parameters)
                .build();
        this.membership = new RatisMembership(server, group.getGroupId(), ownId, answers);
        this.routes = new VoterRoutes(new VoterAddresses(config.voters(), !joins));
        routes.install(server);
        this.connections = new VoterConnections(server, group.getGroupId(), membership, routes);
        this.watch = new VoterWatch(membership, config.tuning().timeouts(), contact);
    }

    /// Starts a member that keeps its state in `raftDirectory`.
    ///
    /// @param joins whether it begins without knowing any voter, and waits until they add it
    /// @param meters where Ratis' metrics go
    public static RatisNode start(
            QuorumConfig config, Path raftDirectory, boolean joins, MeterRegistry meters, NodeListener listener)
            throws QuorumStartException {
        RatisEnvironment.prepare();
        checkAddress(config);
        RatisNode node;
        try {
            node = new RatisNode(config, raftDirectory, joins, meters, listener);
        } catch (IOException | RuntimeException e) {
            throw failure(e);
        }
        try {
            var division = node.server.getDivision(node.group.getGroupId());
            var joiner = joins ? JoinerLifeCycle.install(division) : null;
            node.server.start();
            if (joiner != null) {
                joiner.started();
            }
            node.watch.start(division);
            node.connections.start(node.watch.timer());
            node.electEarly(division);
            node.machine.tellRole();
            return node;
        } catch (IOException | RuntimeException e) {
            node.close();
            throw failure(e);
        }
    }

    private void electEarly(RaftServer.Division division) {
        var election = new EarlyElection(
                division,
                contact,
                routes,
                () -> flushWaitMillis() < config.tuning().timeouts().flushMillis());
        requests.onBrokenStream(election::streamBroke);
    }

    /// Halts this member at once, and leaves its files unchanged for diagnosis.
    private void diverged(StateDivergedException cause, NodeListener listener) {
        LOG.error("{}", cause.getMessage());
        machine.expectClose();
        listener.failed(cause);
        halt();
    }

    /// Stops voting and leading without waiting for [#close].
    public void halt() {
        machine.expectClose();
        Thread.ofPlatform().daemon().name("metadata-quorum-close").start(this::closeServer);
    }

    /// Checks that the port is free, because Ratis would begin to vote before it finds the port taken.
    private static void checkAddress(QuorumConfig config) throws QuorumStartException {
        var bind = config.bind();
        try (var probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getByName(bind.host()), bind.port()));
        } catch (IOException e) {
            throw new QuorumStartException(
                    Reason.ADDRESS_UNUSABLE, "cannot listen for voters on " + bind + ": " + e.getMessage(), e);
        }
    }

    private static QuorumStartException failure(Throwable error) {
        var causes = new ArrayDeque<Throwable>();
        for (Throwable cause = error; cause != null && causes.size() < 16; cause = cause.getCause()) {
            causes.add(cause);
        }
        for (var cause : causes) {
            if (cause instanceof DamagedStateException || isLogDamage(cause)) {
                var message = "this voter's metadata is damaged (" + cause.getMessage()
                        + "); in a quorum of several, remove the voter, run `weirlog metadata set-aside` and add it again; a single voter's"
                        + " torn end is cut by: weirlog metadata repair";
                return new QuorumStartException(Reason.STATE_DAMAGED, message, error);
            }
        }
        return new QuorumStartException(Reason.FAILED, "the metadata quorum cannot start: " + causes.getLast(), error);
    }

    /// Ratis reports corruption with many exception types, so this also checks where the exception was thrown.
    private static boolean isLogDamage(Throwable cause) {
        return cause instanceof ChecksumException
                || cause instanceof CorruptedFileException
                || Arrays.stream(cause.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().endsWith(".raftlog.segmented.LogSegment"));
    }

    /// The port that this member listens on.
    public int port() {
        return server.getServerRpc().getInetSocketAddress().getPort();
    }

    /// The state after the last entry applied here.
    public MetadataState state() {
        return machine.state();
    }

    /// The newest snapshot on this node's disk.
    public Optional<SnapshotFile> snapshot() {
        return machine.snapshotFile();
    }

    public QuorumRole role() {
        try {
            return Roles.of(server.getDivision(group.getGroupId()));
        } catch (IOException e) {
            return new QuorumRole.Searching(); // The Raft server is closed.
        }
    }

    /// Whether every entry of this member's log is committed and applied.
    public boolean hasAppliedAll() {
        try {
            var division = server.getDivision(group.getGroupId());
            return division.getInfo().getLastAppliedIndex() + 1
                    >= division.getRaftLog().getNextIndex();
        } catch (IOException e) {
            return false;
        }
    }

    private long term() {
        try {
            return server.getDivision(group.getGroupId()).getInfo().getCurrentTerm();
        } catch (IOException e) {
            return 0; // Ratis refuses all messages while it is closed.
        }
    }

    /// The last entry that is on this member's disk.
    private long syncedIndex() {
        try {
            return server.getDivision(group.getGroupId()).getRaftLog().getFlushIndex();
        } catch (IOException e) {
            throw new UncheckedIOException("the log is closed, and nothing more is acknowledged", e);
        }
    }

    /// How long this member has been waiting for an entry to reach its disk; 0 if it waits for none.
    public long flushWaitMillis() {
        return watch.flushWaitMillis();
    }

    /// Returns the leader that this member followed last, and forgets it.
    public Optional<FormerLeader> takeFormerLeader() {
        return contact.take();
    }

    /// The election timeout in force, which grows while elections keep failing.
    public Duration electionTimeout() {
        return watch.electionTimeout();
    }

    /// The voters, as far as this member knows them.
    public QuorumDescription describe() {
        try {
            return membership.describe(server.getDivision(group.getGroupId()));
        } catch (IOException e) {
            throw new MetadataUnavailableException("the metadata quorum is closed", true, e);
        }
    }

    /// Returns the last change of a node's vote at or after `fromIndex`. May read the disk.
    public VoteChange lastChange(BrokerId id, long fromIndex) {
        try {
            return RatisMembership.lastChange(server.getDivision(group.getGroupId()), id, fromIndex);
        } catch (IOException e) {
            throw new MetadataUnavailableException("the metadata's log cannot be read", true, e);
        }
    }

    /// Changes the voters from exactly `current` to `next`, which differ by one voter. The future never fails.
    public CompletableFuture<MembershipResult> setVoters(
            List<QuorumConfig.Voter> current, List<QuorumConfig.Voter> next) {
        return membership.set(current, next);
    }

    /// Stores new addresses for exactly the current voters. The future never fails.
    public CompletableFuture<MembershipResult> setAddresses(List<QuorumConfig.Voter> voters) {
        return membership.readdress(voters);
    }

    /// Transfers leadership from this node to `heir`.
    ///
    /// @return whether the transfer succeeded; never completes exceptionally
    public CompletableFuture<Boolean> handOver(BrokerId heir, Duration timeout) {
        return membership.handOver(heir, timeout);
    }

    /// Makes this member step down soon if it leads, and its entries do not reach the others ([StuckEntries]).
    public void doubtOwnLinks() {
        watch.doubtOwnLinks();
    }

    /// Submits an encoded command. The future never fails, and completes on a thread that must not be blocked.
    public CompletableFuture<Submission> submit(byte[] command) {
        long callId = attempts.begin();
        var begun = Timer.start();
        var request = RaftClientRequest.newBuilder()
                .setClientId(attempts.clientId())
                .setServerId(ownId)
                .setGroupId(group.getGroupId())
                .setCallId(callId)
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(command)))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        CompletableFuture<RaftClientReply> reply;
        try {
            reply = server.submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        return reply.handleAsync(
                (answer, error) -> {
                    var outcome = outcome(callId, answer, error);
                    if (outcome instanceof Submission.Answered) {
                        begun.stop(commits);
                    }
                    return outcome;
                },
                answers);
    }

    /// Returns an applied index that includes everything committed before this call. Fails if this member does not
    /// lead, or no majority confirms that it does. Completes on a thread that must not be blocked.
    public CompletableFuture<Long> newestIndex() {
        // A read joins a round of heartbeats in progress, whose answers may be older than this call. The next is not.
        return confirmedIndex().thenCompose(_ -> confirmedIndex());
    }

    private CompletableFuture<Long> confirmedIndex() {
        long callId = attempts.begin();
        return ask(callId)
                .whenCompleteAsync((_, _) -> attempts.end(callId), answers)
                .thenCompose(answer -> answer.isSuccess()
                        ? CompletableFuture.completedFuture(state().index())
                        : CompletableFuture.failedFuture(answer.getException()));
    }

    private CompletableFuture<RaftClientReply> ask(long callId) {
        var request = RaftClientRequest.newBuilder()
                .setClientId(attempts.clientId())
                .setServerId(ownId)
                .setGroupId(group.getGroupId())
                .setCallId(callId)
                .setMessage(Message.EMPTY)
                .setType(RaftClientRequest.readRequestType())
                .build();
        try {
            var division = server.getDivision(group.getGroupId());
            if (!division.getInfo().isLeader()) {
                // Ratis would forward the read to the last leader, which may be replaced and answer from memory.
                throw new IOException("controller " + ownId + " does not lead");
            }
            var reads = ConfirmedReads.prepare(division);
            return reads.hurry(server.submitClientRequestAsync(request));
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Submission outcome(long callId, @Nullable RaftClientReply answer, @Nullable Throwable error) {
        boolean appended = attempts.end(callId);
        if (answer != null && answer.isSuccess()) {
            try {
                return new Submission.Answered(
                        ReplyCodec.decode(answer.getMessage().getContent().asReadOnlyByteBuffer()));
            } catch (MalformedRecordException e) {
                return new Submission.Unknown("an answer that cannot be read: " + e.getMessage());
            }
        }
        var cause = RatisMembership.cause(answer, error);
        if (appended) {
            return new Submission.Unknown(String.valueOf(cause));
        }
        return cause instanceof ResourceUnavailableException
                ? new Submission.Overloaded(cause.toString())
                : new Submission.NotAppended(String.valueOf(cause));
    }

    /// Stops this member. It returns in time even if Ratis does not.
    @Override
    public void close() {
        machine.expectClose();
        checks.close();
        var division = division();
        BooleanSupplier logIsClosed =
                () -> division.filter(RatisNode::hasClosedLog).isPresent();
        var closer = Thread.ofPlatform().daemon().name("metadata-quorum-close").start(this::closeServer);
        try {
            if (!machine.logWriter().awaitClose(closer, logIsClosed, CLOSE_WAIT_MAX)) {
                LOG.warn("the metadata quorum member {} did not stop within {}", config.nodeId(), CLOSE_WAIT_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns nothing if the start failed before the log was open.
    private Optional<RaftServer.Division> division() {
        try {
            return Optional.of(server.getDivision(group.getGroupId()))
                    .filter(division -> division.getRaftLog() != null);
        } catch (IOException | RuntimeException e) {
            return Optional.empty();
        }
    }

    private static boolean hasClosedLog(RaftServer.Division division) {
        return division.getRaftLog() instanceof RaftLogBase log && !log.isOpened();
    }

    private void closeServer() {
        watch.close();
        requests.close();
        try {
            // Close the division here. The server would use another thread, on which LogWriter cannot see it wait.
            division().ifPresent(RaftServer.Division::close);
            server.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("the metadata quorum member {} did not stop cleanly", config.nodeId(), e);
        } finally {
            RatisMeters.unroute(ownId.toString(), meters);
            meters.remove(commits);
        }
    }
}
