package io.weirlog.client;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Carries out the decisions of [Sites]. Once the client has met a site of a pair, a thread keeps asking the other
/// given addresses, because a lost primary cannot report its successor. Thread-safe.
final class SiteFollower {
    private static final DeferredLog LOG = new DeferredLog(SiteFollower.class);
    private static final long TURN_MILLIS = 500;
    /// The addresses are asked in each turn for this long after a refusal, and otherwise in every tenth.
    private static final long HURRY_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int TURNS_PER_SEARCH = 10;
    /// The first calls wait this long for the other site, which may be the primary of a later term.
    private static final long SURVEY_MILLIS = 2_000;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Connections connections;
    private final ClientConfig config;
    private final Sites sites;
    /// The channels to the other site. They carry no login.
    private final Map<Address, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Set<Address> asked = ConcurrentHashMap.newKeySet();
    private volatile CompletableFuture<Void> survey = CompletableFuture.completedFuture(null);
    private volatile List<Address> elsewhere = List.of();
    private volatile long hurryUntilNanos = System.nanoTime();
    private volatile int site;
    private boolean isSearching;

    SiteFollower(Connections connections) {
        this.connections = connections;
        this.config = connections.config();
        this.sites = new Sites(config.bootstrap());
    }

    /// Returns the error of an operation that began in a site which the client has left.
    static Problem left() {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_POLICY_VIOLATION,
                "the client has moved to another site, which knows nothing of the earlier requests",
                Map.of("not_primary", "true"));
    }

    /// Returns a number that rises with each move.
    int site() {
        return site;
    }

    /// Returns whether a given address must name its site before it gets a call.
    boolean needsProbe() {
        return config.rehearsal()
                || (follows()
                        && (config.bootstrap().size() > 1
                                || connections.cluster().isPaired()));
    }

    private boolean follows() {
        return !config.sameCluster() && !config.rehearsal();
    }

    boolean isElsewhere(Address address) {
        return elsewhere.contains(address);
    }

    void whenSurveyed(Runnable task) {
        var unused = survey.thenRun(task);
    }

    synchronized void meet(Address address, SiteReport found) {
        if (!follows()) {
            return;
        }
        var cluster = connections.cluster();
        var isFirst = sites.cluster().isEmpty();
        var step = sites.meet(address, found);
        if (!sites.hasMetSite()) {
            return;
        }
        cluster.enter(address, sites.cluster(), step);
        var before = elsewhere;
        elsewhere = sites.elsewhere();
        if (step == Sites.Step.MOVE) {
            LOG.info("{} leads to the primary of term {}: moving there", address, found.term());
            connections.forgetBrokers();
            site++;
            connections.leaveFormerSites();
        } else if (!elsewhere.equals(before)) {
            connections.chooseAgain();
        }
        if (isFirst && !sites.others().isEmpty()) {
            survey = new CompletableFuture<Void>().completeOnTimeout(null, SURVEY_MILLIS, TimeUnit.MILLISECONDS);
        }
        search();
    }

    /// Returns whether the problem is the refusal of a site that is no primary, and another site may take over.
    synchronized boolean awaitsPrimary(Problem problem) {
        if (!Problems.isNotPrimary(problem) || !follows() || sites.others().isEmpty()) {
            return false;
        }
        hurryUntilNanos = System.nanoTime() + HURRY_NANOS;
        search();
        return true;
    }

    /// Makes such a refusal retriable.
    Problem advised(Problem problem) {
        return awaitsPrimary(problem)
                ? problem.toBuilder().setRetryDelay(ToProto.nanos(RETRY_NANOS)).build()
                : problem;
    }

    private void search() {
        if (!isSearching && !sites.others().isEmpty()) {
            isSearching = true;
            // The thread must not inherit the caller's thread-local values, such as a gRPC context.
            var thread = new Thread(null, this::run, "weirlog-sites", 0, false);
            thread.setDaemon(true);
            thread.start();
        }
    }

    private synchronized List<Address> wanted() {
        var others = sites.others();
        isSearching = !others.isEmpty();
        return others;
    }

    private void run() {
        try {
            var turn = 0;
            for (var others = wanted(); !others.isEmpty(); others = wanted()) {
                if (turn++ % TURNS_PER_SEARCH == 0 || System.nanoTime() - hurryUntilNanos < 0) {
                    others.stream().filter(asked::add).toList().forEach(this::ask);
                }
                List.copyOf(channels.keySet()).stream()
                        .filter(address -> !isElsewhere(address) && !asked.contains(address))
                        .forEach(this::hangUp);
                connections.pause(TURN_MILLIS);
            }
        } catch (InterruptedException | IllegalStateException e) {
            LOG.debug("the client is closed, and looks for no other site", e);
        } finally {
            List.copyOf(channels.keySet()).forEach(this::hangUp);
        }
    }

    private void ask(Address address) {
        Channel channel;
        try {
            channel = channels.computeIfAbsent(address, connections::anonymous);
        } catch (RuntimeException e) {
            LOG.debug("cannot connect to {}", address, e);
            answered(address, Optional.empty());
            return;
        }
        SiteGuard.probe(channel, (status, found) -> answered(address, found));
    }

    private void answered(Address address, Optional<SiteReport> found) {
        // A channel that has failed would refuse calls during gRPC's backoff.
        found.ifPresentOrElse(report -> meet(address, report), () -> hangUp(address));
        asked.remove(address);
        if (asked.isEmpty() || !elsewhere.isEmpty()) {
            survey.complete(null);
        }
    }

    private void hangUp(Address address) {
        Optional.ofNullable(channels.remove(address)).ifPresent(ManagedChannel::shutdownNow);
    }
}
