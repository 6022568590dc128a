package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/// The producer's background thread. It takes ready batches from the accumulator and owns all sent batches.
///
/// Each turn handles responses, fails expired batches, sends ready ones, and sleeps until more work is due.
/// [BatchRetries] decides what happens to a batch after a failed attempt.
final class Sender implements Runnable, ProduceStream.Listener {
    private static final DeferredLog LOG = new DeferredLog(Sender.class);
    private static final long CHECK_NANOS = Duration.ofMillis(50).toNanos();
    private static final long IDLE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long TRIM_NANOS = Duration.ofSeconds(1).toNanos();
    /// A response slower than this triggers a metadata refresh, in case the leader has changed.
    private static final long SUSPECT_NANOS = Duration.ofMillis(500).toNanos();
    private static final long ASK_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

    private final RecordAccumulator accumulator;
    private final MetadataCache metadata;
    private final SiteFollower sites;
    private final MetadataRefresh refresh;
    private final ProduceRoutes routes;
    private final TransactionIdentity transaction = new TransactionIdentity();
    private final IdentitySource identities;
    private final Completions completions;
    private final BatchRetries retries;
    private final Linger linger;
    private final Queue<Runnable> mailbox = new ConcurrentLinkedQueue<>();
    private final Set<PartitionLane> active = new LinkedHashSet<>();
    private final Thread thread;
    private final SenderThread own = new SenderThread();
    /// The site to which the identities and the streams belong.
    private int site;
    private long checkedNanos = System.nanoTime();
    private long askedNanos = checkedNanos;
    private long trimmedNanos = checkedNanos;
    /// The reason why sending has stopped, permanently or until the next transaction.
    private Optional<Problem> halted = Optional.empty();

    private volatile boolean hurry;
    private volatile boolean stopping;

    Sender(ProducerOptions options, RecordAccumulator accumulator, MetadataCache metadata, Connections connections) {
        this.accumulator = accumulator;
        this.metadata = metadata;
        this.sites = connections.sites();
        this.site = sites.site();
        this.refresh = new MetadataRefresh(metadata, connections.config().metadataMaxAge(), this::post);
        this.completions = new Completions(options, accumulator, connections.counters());
        this.routes = new ProduceRoutes(options, metadata, connections, this, this::post);
        this.retries = new BatchRetries(options, accumulator, metadata, refresh, routes, completions);
        this.linger = new Linger(options, accumulator.memory(), System.nanoTime());
        this.identities = options.transactionalId().isEmpty()
                ? new ProducerIdentities(
                        new UnaryCalls(connections), this::post, completions::attemptFailed, this::failUnidentified)
                : transaction;
        this.thread = new Thread(this, "weirlog-producer");
        this.thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /// Runs the event on the sender's thread.
    void post(Runnable event) {
        mailbox.add(event);
        wake();
    }

    void wake() {
        LockSupport.unpark(thread);
    }

    /// Returns how long the currently running callbacks have occupied the sender thread.
    Duration heldUp() {
        return completions.calling();
    }

    boolean isSenderThread() {
        return own.isCurrent();
    }

    UnreportedFailures unreported() {
        return completions.unreported();
    }

    /// Returns a handle that identifies the sender thread, for objects that may outlive the sender.
    SenderThread thread() {
        return own;
    }

    /// Starts a new transaction, and fails the batches left from the previous one. Runs on the sender thread.
    void begin(ProducerIdentity identity, int itsSite) {
        followMove();
        for (var lane : accumulator.lanes()) {
            failWaiting(lane, Completions.transactionOver());
            for (var batch : lane.window().inFlight()) {
                completions.end(lane.window().expired(batch), Completions.transactionOver());
            }
            lane.window().renounce();
        }
        halted = itsSite == site ? Optional.empty() : Optional.of(SiteFollower.left());
        transaction.begin(identity);
    }

    /// Starts over in a new site. Refused batches are sent there in their order, but a transaction cannot continue.
    private void followMove() {
        if (site == sites.site()) {
            return;
        }
        site = sites.site();
        routes.retireAll();
        identities.forget();
        if (identities.equals(transaction)) {
            halted = Optional.of(SiteFollower.left());
        }
        for (var lane : accumulator.lanes()) {
            lane.window().strand();
            lane.retryAt(System.nanoTime());
        }
    }

    /// A transaction waits for no other primary, because the demotion waits for the transaction's end.
    private Problem advised(Problem problem) {
        return identities.equals(transaction) ? problem : sites.advised(problem);
    }

    /// Stops all sends and retries until the next transaction begins. Runs on the sender thread.
    void halt() {
        halted = Optional.of(Completions.transactionOver());
    }

    /// Whether batches are sent without lingering.
    void hurry(boolean hurry) {
        this.hurry = hurry;
        wake();
    }

    /// Fails all pending batches and stops the thread, waiting at most `timeout`.
    void stop(Duration timeout) throws InterruptedException {
        stopping = true;
        wake();
        if (!isSenderThread()) {
            thread.join(Math.max(1, timeout.toMillis()));
        }
    }

    @Override
    public void run() {
        own.begin();
        try {
            while (!stopping) {
                turn();
            }
        } catch (RuntimeException | Error e) {
            LOG.error("the producer failed and is stopping", e);
            throw e;
        } finally {
            end();
            own.end();
        }
    }

    private void turn() {
        for (var event = mailbox.poll(); event != null; event = mailbox.poll()) {
            event.run();
        }
        followMove();
        // This comes before the new lanes, so that the awaited record is among them.
        linger.beginTurn(System.nanoTime(), own.takeAwaited(routes::isQuiet));
        for (var lane = accumulator.pollActivated(); lane != null; lane = accumulator.pollActivated()) {
            active.add(lane);
        }
        var nowNanos = System.nanoTime();
        if (nowNanos - checkedNanos >= CHECK_NANOS) {
            checkedNanos = nowNanos;
            retries.failLate(active, nowNanos);
            breakSilent(nowNanos);
            lookForLeaders(nowNanos);
        }
        if (nowNanos - trimmedNanos >= TRIM_NANOS) {
            trimmedNanos = nowNanos;
            accumulator.arrays().trim();
        }
        refresh.askIfDue(nowNanos);
        var sleepNanos = active.isEmpty() && routes.isQuiet() ? IDLE_NANOS : CHECK_NANOS;
        for (var iterator = active.iterator(); iterator.hasNext(); ) {
            var lane = iterator.next();
            sleepNanos = Math.min(sleepNanos, serve(lane, nowNanos));
            if (lane.window().isEmpty() && lane.deactivate()) {
                iterator.remove();
            }
        }
        if (mailbox.isEmpty() && sleepNanos > 0) {
            LockSupport.parkNanos(this, sleepNanos);
        }
    }

    /// Sends a lane's ready batches. Returns how many nanoseconds the sender may sleep before checking the lane again.
    private long serve(PartitionLane lane, long nowNanos) {
        if (halted.isPresent()) {
            failWaiting(lane, halted.get());
            return CHECK_NANOS;
        }
        var name = lane.partition().topic();
        var topic = metadata.cached(name);
        if (topic.isEmpty()) {
            refresh.askWhyMissing(name, nowNanos, problem -> failMissing(name, problem));
            return CHECK_NANOS;
        }
        if (topic.get().site() != site) {
            refresh.want(name);
            return CHECK_NANOS;
        }
        if (lane.partition().partition() >= topic.get().partitionCount()) {
            failWaiting(lane, MetadataCache.unknown(lane.partition()).problem());
            return IDLE_NANOS;
        }
        while (true) {
            if (lane.window().needsProducer() && !begin(lane, nowNanos)) {
                return CHECK_NANOS;
            }
            var again = lane.window().nextToResend();
            var sendableInNanos =
                    again.isPresent() ? againInNanos(lane, again.get(), nowNanos) : newInNanos(lane, nowNanos);
            if (sendableInNanos > 0) {
                return sendableInNanos;
            }
            var route = routes.of(lane, topic.get(), nowNanos);
            if (route.isEmpty()) {
                return CHECK_NANOS;
            }
            var batch = again.isPresent() ? again : lane.takeSendable();
            if (batch.isEmpty()) {
                return CHECK_NANOS;
            }
            send(lane, batch.get(), again.isPresent(), route.get(), nowNanos);
        }
    }

    /// Fails the waiting batches of a deleted or forbidden topic, unless it is back.
    private void failMissing(String topic, Problem problem) {
        for (var lane : active) {
            if (lane.partition().topic().equals(topic) && metadata.cached(topic).isEmpty()) {
                failWaiting(
                        lane,
                        MetadataCache.isRefusal(problem)
                                ? problem
                                : MetadataCache.unknown(lane.partition()).problem());
            }
        }
    }

    private long againInNanos(PartitionLane lane, ProducerBatch batch, long nowNanos) {
        var pauseNanos = lane.retryInNanos(nowNanos);
        return pauseNanos > 0 && routes.isOvertaken(batch) ? 0 : pauseNanos;
    }

    private long newInNanos(PartitionLane lane, long nowNanos) {
        if (!lane.window().mayTakeNew()) {
            return CHECK_NANOS;
        }
        var isBehind = lane.window().anyInFlight();
        return lane.sendableInNanos(open -> hurry
                        ? 0
                        : linger.remainingNanos(
                                open.createdNanos(), open.estimatedBytes(), isBehind, lane.sentNanos(), nowNanos))
                .orElse(CHECK_NANOS);
    }

    /// Sends a batch. One that is too large is split or failed, and one that cannot be encoded is failed.
    ///
    /// @param inWindow whether it was sent before, or is a part of one that was
    private void send(
            PartitionLane lane, ProducerBatch batch, boolean inWindow, ProduceRoutes.Route route, long nowNanos) {
        if (!batch.isEncoded()) {
            batch.encode();
        }
        var unencodable = batch.unencodable();
        if (unencodable.isPresent()) {
            if (inWindow) {
                // Remove the batch from the window, or it would be retried forever.
                completions.end(lane.window().rejected(batch), unencodable.get());
            } else {
                completions.failNotAppended(batch, unencodable.get());
            }
            return;
        }
        var tooLarge = route.stream().refusal(batch);
        if (tooLarge.isPresent()) {
            retries.onTooLarge(lane, batch, inWindow, tooLarge.get());
            return;
        }
        if (inWindow) {
            lane.window().resent(batch);
        } else if (lane.isOversized(batch, accumulator.batchSize().bytes())) {
            lane.putFirst(retries.halves(batch));
            return;
        } else {
            lane.window().sent(batch);
        }
        batch.stamp(lane.window().numbers(batch));
        routes.send(lane, batch, route, nowNanos);
        linger.sent(nowNanos);
        lane.sent(nowNanos);
    }

    /// Gives the lane a new producer identity. Returns false if none is available.
    private boolean begin(PartitionLane lane, long nowNanos) {
        var before = lane.window().producer();
        var next = identities.after(before, nowNanos);
        if (next.isPresent()) {
            var hasMoved = before.isEmpty() && site > 0;
            completions.end(
                    lane.window().begin(next.get()), hasMoved ? SiteFollower.left() : Completions.sequenceBroken());
        } else {
            identities.refusal().ifPresent(problem -> failWaiting(lane, problem));
        }
        return next.isPresent();
    }

    /// Fails the batches that wait for a refused producer id. Later ones wait for the next request, which may succeed.
    private void failUnidentified(Problem problem) {
        for (var lane : active) {
            if (lane.window().needsProducer()) {
                failWaiting(lane, problem);
            }
        }
    }

    @Override
    public void opened(ProduceStream stream, ProduceInitialized initialized) {
        routes.opened(stream, initialized);
        completions.connected();
        accumulator.batchSize().told(stream.batchBytesMax());
        if (identities.meet(initialized.getClusterId())) {
            accumulator.lanes().forEach(lane -> lane.window().renounce());
        }
    }

    @Override
    public void answered(ProduceStream stream, AppendResult result) {
        var found = stream.take(result);
        if (found.isPresent()) {
            var batch = found.get();
            var lane = accumulator.lane(batch.partition());
            accumulator.batchSize().attemptEnded(batch.encodedBytes(), batch.sentNanos(), System.nanoTime());
            if (result.hasLeader()) {
                metadata.leader(batch.partition(), batch.topicId(), result.getLeader());
            }
            if (result.hasAppended()) {
                completions.succeed(batch, new BatchReceipt(batch.partition(), result.getAppended()));
                for (var overtaken : lane.window().appended(batch)) {
                    completions.failOvertaken(overtaken.batch());
                }
            } else {
                var failure = result.getFailure().toBuilder()
                        .setProblem(advised(result.getFailure().getProblem()));
                retries.onFailed(lane, batch, failure.build()).ifPresent(fenced -> halted = Optional.of(fenced));
            }
        }
        routes.finishIfDrained(stream);
    }

    @Override
    public void draining(ProduceStream stream) {
        LOG.info("{} is shutting down: switching to another broker", stream.address());
        routes.draining(stream);
        activeTopics().forEach(refresh::want);
    }

    @Override
    public void ended(ProduceStream stream, Problem problem) {
        var wasOpening = stream.phase() == ProduceStream.Phase.OPENING;
        LOG.debug("stream to {} ended: {}", stream.address(), problem.getMessage());
        routes.ended(stream, problem);
        completions.attemptFailed(problem);
        stream.takeAll().forEach(batch -> retries.onUnknown(accumulator.lane(batch.partition()), batch, problem));
        var isFinal = wasOpening
                && RetryPolicy.DEFAULT.repeatable(advised(problem), 1, Long.MAX_VALUE, random())
                        instanceof RetryPolicy.Fail;
        if (isFinal) {
            // The broker has refused the stream itself, so fail all batches that would be routed to it.
            List.copyOf(active).stream()
                    .filter(lane -> routes.leadsTo(lane, stream))
                    .forEach(lane -> failWaiting(lane, problem));
        }
        activeTopics().forEach(refresh::want);
    }

    private Collection<String> activeTopics() {
        return active.stream().map(lane -> lane.partition().topic()).collect(Collectors.toSet());
    }

    private void breakSilent(long nowNanos) {
        for (var stream : routes.overdue(nowNanos)) {
            stream.cancel("no answer in time");
            ended(
                    stream,
                    Problems.problem(
                            Status.Code.UNAVAILABLE,
                            ErrorReason.ERROR_REASON_UNSPECIFIED,
                            stream.address() + " gave no answer in time"));
        }
    }

    /// Refreshes the leaders of partitions whose batches await a retry or a late response.
    ///
    /// A hanging leader neither responds nor breaks its stream. Once it is replaced, the attempts sent to it end
    /// with an unknown outcome.
    private void lookForLeaders(long nowNanos) {
        var isTimeToAsk = nowNanos - askedNanos >= ASK_PAUSE_NANOS;
        for (var lane : active) {
            var late = sentBefore(nowNanos - SUSPECT_NANOS, lane.window().inFlight());
            if (isTimeToAsk && !(late.isEmpty() && lane.window().waiting().isEmpty())) {
                askedNanos = nowNanos;
                refresh.want(lane.partition().topic());
            }
            if (late.isEmpty()) {
                continue;
            }
            for (var batch : routes.takeOvertaken(lane, late, nowNanos - SUSPECT_NANOS)) {
                retries.onUnknown(
                        lane,
                        batch,
                        Problems.problem(
                                Status.Code.UNAVAILABLE,
                                ErrorReason.ERROR_REASON_UNSPECIFIED,
                                "no answer from the leader of " + batch.partition()
                                        + ", and there is another one now"));
            }
        }
    }

    private static List<ProducerBatch> sentBefore(long nanos, List<ProducerBatch> batches) {
        var before = new ArrayList<ProducerBatch>();
        for (var batch : batches) {
            if (batch.sentNanos() - nanos <= 0) {
                before.add(batch);
            }
        }
        return before;
    }

    private void failWaiting(PartitionLane lane, Problem problem) {
        lane.takeAll().forEach(batch -> completions.failNotAppended(batch, problem));
        for (var batch : lane.window().waiting()) {
            completions.end(lane.window().rejected(batch), problem);
        }
    }

    private void end() {
        var problem = Completions.closed();
        routes.all().forEach(stream -> stream.cancel("the producer was closed"));
        for (var lane : accumulator.end()) {
            lane.end().forEach(batch -> completions.failNotAppended(batch, problem));
            failWaiting(lane, problem);
            lane.window()
                    .inFlight()
                    .forEach(batch -> completions.fail(batch, problem, AppendOutcome.APPEND_OUTCOME_UNKNOWN));
        }
        // Batches remain only if the sender crashed between two steps.
        accumulator
                .incomplete()
                .forEach(batch -> completions.fail(batch, problem, AppendOutcome.APPEND_OUTCOME_UNKNOWN));
    }

    private static double random() {
        return ThreadLocalRandom.current().nextDouble();
    }
}
