package io.weirlog.server.trash;

import io.grpc.Context;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.core.TrashRules;
import io.weirlog.metadata.image.TrashEntry;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps empty topics from pushing others out of the trash's table (ADR 106). Thread-safe.
///
/// A full table drops its oldest topic, because the metadata machine cannot know which topics have records. So near
/// the limits, deletions go in turns, and each turn first erases the oldest topics that nobody would miss. A periodic
/// task would be too late for one request that deletes thousands of topics.
public final class TrashTableRoom {
    private static final Logger LOG = LoggerFactory.getLogger(TrashTableRoom.class);

    /// The shares of a limit. The rest above `CROWDED` is for the turns of other brokers.
    private static final double CROWDED = 0.9;

    private static final double CLEARED = 0.8;
    private static final double TURN = 0.02;

    private final Supplier<MetadataImage> images;
    private final Calls calls;
    private final Executor executor;
    private final List<Deletion> open = new ArrayList<>();
    /// Whether each deleted topic is dispensable, once the brokers were asked. Only the present turn uses it.
    private final Map<TopicId, Boolean> judged = new HashMap<>();

    private CompletableFuture<?> turn = CompletableFuture.completedFuture(null);
    private Size inTurn = new Size(0, 0);

    /// The blocking calls to the cluster.
    public interface Calls {
        MetadataImage newestImage();

        Holdings holdings(MetadataImage image, Optional<TopicId> only);

        void propose(MetadataCommand command);

        static Calls of(TopicLookup topics, TrashHolders holders, MetadataClient metadata) {
            return new Calls() {
                @Override
                public MetadataImage newestImage() {
                    topics.newest().join();
                    return topics.image();
                }

                @Override
                public Holdings holdings(MetadataImage image, Optional<TopicId> only) {
                    return holders.list(image, only);
                }

                @Override
                public void propose(MetadataCommand command) {
                    metadata.propose(command).join();
                }
            };
        }
    }

    private record Deletion(CompletableFuture<?> result, int partitions) {}

    private record Size(int topics, int partitions) {
        static Size of(MetadataImage image) {
            return new Size(image.trash().deleted().size(), image.trash().deletedPartitions());
        }

        Size plus(int moreTopics, int morePartitions) {
            return new Size(topics + moreTopics, partitions + morePartitions);
        }

        boolean exceeds(double share) {
            return topics > share * MetadataLimits.TRASH_TOPICS_MAX
                    || partitions > share * MetadataLimits.TRASH_PARTITIONS_MAX;
        }
    }

    /// @param executor runs blocking tasks
    public TrashTableRoom(Supplier<MetadataImage> images, Calls calls, Executor executor) {
        this.images = images;
        this.calls = calls;
        this.executor = executor;
    }

    /// Starts the deletion of a topic: at once, unless the table is nearly full.
    public <T> CompletableFuture<T> admit(String topic, Supplier<CompletableFuture<T>> deletion) {
        var image = images.get();
        if (!image.trash().isOn()) {
            return deletion.get();
        }
        int partitions = image.topic(topic).map(one -> one.partitions().size()).orElse(0);
        var call = Context.current();
        var admitted = new CompletableFuture<Boolean>();
        var result = admitted.thenComposeAsync(
                hasWaited -> hasWaited && call.isCancelled()
                        ? ProblemException.<T>failed(ServerProblems.unavailable(
                                ErrorReason.ERROR_REASON_TIMED_OUT, "the call ended while the trash made room"))
                        : deletion.get(),
                call.fixedContextExecutor(Runnable::run));
        var own = enter(new Deletion(result, partitions));
        var _ = own.orElse(CompletableFuture.completedFuture(null))
                .whenComplete((_, _) -> admitted.complete(own.isPresent()));
        return result;
    }

    /// Returns the turn for which the deletion must wait, if any.
    private synchronized Optional<CompletableFuture<?>> enter(Deletion deletion) {
        open.removeIf(one -> one.result().isDone());
        var earlier = open.stream().map(Deletion::result).toArray(CompletableFuture<?>[]::new);
        open.add(deletion);
        var expected = Size.of(images.get())
                .plus(open.size(), open.stream().mapToInt(Deletion::partitions).sum());
        if (!expected.exceeds(CROWDED)) {
            return Optional.empty();
        }
        inTurn = inTurn.plus(1, deletion.partitions());
        if (turn.isDone() || inTurn.exceeds(TURN)) {
            inTurn = new Size(1, deletion.partitions());
            turn = CompletableFuture.allOf(earlier).handleAsync((_, _) -> makeRoom(deletion.partitions()), executor);
        }
        return Optional.of(turn);
    }

    /// Returns how many topics it has erased. A failure must not stop the deletions.
    private int makeRoom(int partitions) {
        try {
            var image = calls.newestImage();
            var size = Size.of(image).plus(1, partitions);
            if (!size.exceeds(CROWDED)) {
                return 0;
            }
            var erasures = new ArrayList<TrashRequest.Erasure>();
            for (var one : dispensable(image)) {
                if (size.exceeds(CLEARED)) {
                    erasures.add(new TrashRequest.Erasure(one.topic().id(), Map.of()));
                    size = size.plus(-1, -one.topic().partitions().size());
                }
            }
            if (!erasures.isEmpty()) {
                calls.propose(new MetadataCommand.AlterTrash(
                        Uuids.newRequestId(), new TrashRequest.Erase(erasures, image.index())));
                LOG.info("{} empty topics have left the trash, because it is nearly full", erasures.size());
            }
            return erasures.size();
        } catch (RuntimeException e) {
            LOG.warn("the trash is nearly full, and may drop its oldest topics: {}", e.toString());
            return 0;
        }
    }

    /// Returns the oldest first.
    private List<TrashEntry.Deletion> dispensable(MetadataImage image) {
        var deleted = image.trash().deleted();
        judged.keySet().retainAll(deleted.keySet());
        var all = deleted.values().stream()
                .filter(entry -> !image.trash().isBeingRestored(entry))
                .flatMap(entry -> entry.deletion().stream())
                .sorted(Comparator.comparingLong(one -> one.stamp().index()))
                .toList();
        var unknown = all.stream()
                .map(TrashEntry.Deletion::topic)
                .filter(one -> !judged.containsKey(one.id()))
                .toList();
        if (!unknown.isEmpty()) {
            var only = TrashSurvey.only(image, unknown);
            var holdings = calls.holdings(image, only).withoutRoutine();
            for (var topic : unknown) {
                var held = TrashedTopic.of(image, topic, holdings);
                if (TrashRules.isRepartition(topic) || TrashSurvey.offsets(held) > 0) {
                    judged.put(topic.id(), TrashRules.isRepartition(topic));
                } else if (holdings.absent().isEmpty()
                        || held.partitions().stream().noneMatch(TrashedPartition::mayHaveMore)) {
                    judged.put(topic.id(), true);
                }
            }
        }
        return all.stream()
                .filter(one -> judged.getOrDefault(one.topic().id(), false))
                .toList();
    }
}
