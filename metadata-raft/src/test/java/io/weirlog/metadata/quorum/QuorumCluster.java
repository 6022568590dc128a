package io.weirlog.metadata.quorum;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.FreePorts;
import io.weirlog.metadata.MembershipResult;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.QuorumStartException;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.image.Endpoint;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Several members of one quorum in this process, on the loopback interface.
final class QuorumCluster implements AutoCloseable {
    static final UUID CLUSTER = UUID.fromString("5f0e9c1e-7a54-4c0e-9a26-3f4f5c1d2b3a");
    /// A busy machine deposes no leader within these timeouts, so a test can rely on who leads.
    static final QuorumConfig.Tuning PATIENT =
            QuorumConfig.Tuning.DEFAULT.with(new QuorumConfig.Timeouts(2_000, 20_000));

    private static final Duration WAIT_MAX = Duration.ofSeconds(60);

    private final Path directory;
    private QuorumConfig.Tuning tuning;
    private final List<QuorumConfig.Voter> formers;
    private final Map<Integer, Endpoint> endpoints = new HashMap<>();
    private final Map<Integer, MetadataQuorum> running = new ConcurrentSkipListMap<>();
    private final Set<List<Integer>> cuts = ConcurrentHashMap.newKeySet();

    /// @param formers how many voters form the quorum: the nodes 1 to that
    QuorumCluster(Path directory, int formers, QuorumConfig.Tuning tuning) {
        this(directory, formers, tuning, Map.of());
    }

    /// @param proxies where the others find a node, if not where it listens
    QuorumCluster(Path directory, int formers, QuorumConfig.Tuning tuning, Map<Integer, Endpoint> proxies) {
        this.directory = directory;
        this.tuning = tuning;
        this.formers = IntStream.rangeClosed(1, formers)
                .mapToObj(id -> new QuorumConfig.Voter(new BrokerId(id), proxies.getOrDefault(id, endpoint(id))))
                .toList();
    }

    /// For the members that start from now on.
    QuorumCluster tune(QuorumConfig.Tuning changed) {
        tuning = changed;
        return this;
    }

    /// From now on these two members refuse each other's messages.
    void separate(int one, int other) {
        cuts.addAll(List.of(List.of(one, other), List.of(other, one)));
    }

    Endpoint endpoint(int id) {
        return endpoints.computeIfAbsent(id, _ -> new Endpoint("localhost", FreePorts.next()));
    }

    /// Sets the address of a member that has not started yet.
    void place(int id, Endpoint endpoint) {
        endpoints.put(id, endpoint);
    }

    Path folder(int id) {
        return directory.resolve("node-" + id);
    }

    Path raft(int id, String folder) {
        return folder(id).resolve("raft").resolve(CLUSTER.toString()).resolve(folder);
    }

    QuorumConfig config(int id) {
        return new QuorumConfig(folder(id), CLUSTER, new BrokerId(id), formers, endpoint(id), tuning);
    }

    MetadataQuorum start(int id) throws QuorumStartException {
        return start(id, formers);
    }

    /// A former member that took longer to stop than it is waited for may still hold the files or the port.
    MetadataQuorum start(int id, List<QuorumConfig.Voter> listed) throws QuorumStartException {
        long deadline = System.nanoTime() + WAIT_MAX.toNanos();
        while (true) {
            try {
                var quorum = MetadataQuorum.start(
                        new QuorumConfig(folder(id), CLUSTER, new BrokerId(id), listed, endpoint(id), tuning),
                        new CompositeMeterRegistry(),
                        other -> cuts.contains(List.of(id, other.value())),
                        () -> 0);
                running.put(id, quorum);
                return quorum;
            } catch (QuorumStartException e) {
                if (!isStillHeld(e) || System.nanoTime() > deadline) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
        }
    }

    private static boolean isStillHeld(QuorumStartException failure) {
        return failure.reason() == QuorumStartException.Reason.ADDRESS_UNUSABLE
                || failure.reason() == QuorumStartException.Reason.FOLDER_IN_USE
                || String.valueOf(failure.getMessage()).contains(OverlappingFileLockException.class.getSimpleName());
    }

    /// Starts a node that does not name itself among those who formed the quorum.
    MetadataQuorum startToJoin(int id) throws QuorumStartException {
        var others = formers.stream()
                .filter(voter -> !voter.id().equals(new BrokerId(id)))
                .toList();
        var quorum = MetadataQuorum.start(
                new QuorumConfig(folder(id), CLUSTER, new BrokerId(id), others, endpoint(id), tuning));
        running.put(id, quorum);
        return quorum;
    }

    QuorumCluster startAll(int... ids) throws QuorumStartException {
        for (int id : ids) {
            start(id);
        }
        return this;
    }

    void stop(int id) {
        Optional.ofNullable(running.remove(id)).ifPresent(MetadataQuorum::close);
    }

    MetadataQuorum node(int id) {
        return Optional.ofNullable(running.get(id)).orElseThrow();
    }

    Collection<MetadataQuorum> nodes() {
        return running.values();
    }

    /// The id of the one active controller, once there is one.
    int active() {
        return awaitPresent(
                "an active controller",
                () -> running.entrySet().stream()
                        .filter(entry -> entry.getValue().role() instanceof QuorumRole.Active)
                        .map(Map.Entry::getKey)
                        .findFirst());
    }

    /// The answer of whichever node is active; retries until there is one.
    MetadataReply propose(MetadataCommand command) throws Exception {
        long deadline = System.nanoTime() + WAIT_MAX.toNanos();
        while (true) {
            try {
                return node(active()).client().propose(command).get(2, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
            }
        }
    }

    private MembershipResult change(Function<MetadataQuorum, CompletableFuture<MembershipResult>> change) {
        long deadline = System.nanoTime() + WAIT_MAX.toNanos();
        while (true) {
            var result =
                    change.apply(node(active())).orTimeout(20, TimeUnit.SECONDS).join();
            boolean again = switch (result) {
                case MembershipResult.NotActive _, MembershipResult.Unknown _ -> true;
                case MembershipResult.Refused refused -> refused.reason() == MembershipResult.Reason.CHANGE_UNDER_WAY;
                case MembershipResult.Done _ -> false;
            };
            if (!again || System.nanoTime() > deadline) {
                return result;
            }
        }
    }

    MembershipResult add(int id) {
        return change(active -> active.addVoter(new BrokerId(id), endpoint(id)));
    }

    MembershipResult remove(int id) {
        return change(active -> active.removeVoter(new BrokerId(id)));
    }

    /// A voter may seem silent for a moment on a busy machine. The change is then refused, and asked for again.
    void awaitVote(int id) {
        await("the vote of " + id, () -> add(id) instanceof MembershipResult.Done);
    }

    void awaitRemoval(int id) {
        await("the removal of " + id, () -> remove(id) instanceof MembershipResult.Done || !voters().contains(id));
    }

    List<Integer> voters() {
        return node(active()).describe().voters().stream()
                .map(voter -> voter.id().value())
                .toList();
    }

    /// Waits until all running nodes are at the same entry, and sees that they have the same state there.
    void awaitSameState() {
        var images = awaitPresent("the same entry everywhere", () -> {
            var seen =
                    running.values().stream().map(node -> node.feed().image()).toList();
            long index = node(active()).feed().image().index();
            return seen.stream().allMatch(image -> image.index() == index) ? Optional.of(seen) : Optional.empty();
        });
        var hashes = new HashSet<String>();
        images.forEach(image -> hashes.add(SnapshotCodec.hash(image.state())));
        assertEquals(1, hashes.size(), hashes::toString);
    }

    static <T> T awaitPresent(String what, Supplier<Optional<T>> lookup) {
        var found = new ArrayList<T>();
        await(what, () -> {
            lookup.get().ifPresent(found::add);
            return !found.isEmpty();
        });
        return found.getFirst();
    }

    @Override
    public void close() {
        // All at once: each takes up to a second.
        try (var closers = Executors.newCachedThreadPool()) {
            running.values().stream()
                    .map(node -> CompletableFuture.runAsync(node::close, closers))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        running.clear();
    }
}
