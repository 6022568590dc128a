package io.weirlog.server.trash;

import io.grpc.Context;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.core.TrashRules;
import io.weirlog.metadata.image.MetadataSize;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.metadata.image.TrashEntry;
import io.weirlog.metadata.room.TableRoom;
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
/// A full table drops the oldest topics of its largest user, because the machine cannot know which have records. So
/// near the limits, deletions go in turns, and each turn first erases the oldest topics that nobody would miss. A
/// periodic task would be too late for one request that deletes thousands of topics.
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
    private Size inTurn = Size.NONE;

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

    private record Deletion(CompletableFuture<?> result, Size size) {}

    private record Size(int topics, int partitions, long bytes) {
        static final Size NONE = new Size(0, 0, 0);

        static Size of(MetadataImage image) {
            var trash = image.trash();
            return new Size(
                    trash.deleted().size(),
                    trash.deletedPartitions(),
                    trash.totals().deletedBytes());
        }

        /// The entry of a topic that is about to be deleted will be larger by its rules.
        static Size of(TopicImage topic) {
            return new Size(1, topic.partitions().size(), MetadataSize.ofDeleted(topic));
        }

        Size plus(Size more) {
            return new Size(topics + more.topics, partitions + more.partitions, bytes + more.bytes);
        }

        Size minus(TrashEntry entry) {
            return new Size(topics - 1, partitions - entry.deletedPartitions(), bytes - MetadataSize.of(entry));
        }

        boolean exceeds(double share, MetadataImage image) {
            return topics > share * MetadataLimits.TRASH_TOPICS_MAX
                    || partitions > share * MetadataLimits.TRASH_PARTITIONS_MAX
                    || (Feature.BOUNDED_METADATA.isIn(image.featureLevel())
                            && bytes
                                    > share
                                            * TableRoom.TRASH.bytesMax(
                                                    image.state().rooms()));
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
        var size = image.topic(topic).map(Size::of).orElse(Size.NONE);
        var call = Context.current();
        var admitted = new CompletableFuture<Boolean>();
        var result = admitted.thenComposeAsync(
                hasWaited -> hasWaited && call.isCancelled()
                        ? ProblemException.<T>failed(ServerProblems.unavailable(
                                ErrorReason.ERROR_REASON_TIMED_OUT, "the call ended while the trash made room"))
                        : deletion.get(),
                call.fixedContextExecutor(Runnable::run));
        var own = enter(new Deletion(result, size));
        var _ = own.orElse(CompletableFuture.completedFuture(null))
                .whenComplete((_, _) -> admitted.complete(own.isPresent()));
        return result;
    }

    /// Returns the turn for which the deletion must wait, if any.
    private synchronized Optional<CompletableFuture<?>> enter(Deletion deletion) {
        open.removeIf(one -> one.result().isDone());
        var earlier = open.stream().map(Deletion::result).toArray(CompletableFuture<?>[]::new);
        open.add(deletion);
        var image = images.get();
        if (!open.stream()
                .map(Deletion::size)
                .reduce(Size.of(image), Size::plus)
                .exceeds(CROWDED, image)) {
            return Optional.empty();
        }
        inTurn = inTurn.plus(deletion.size());
        if (turn.isDone() || inTurn.exceeds(TURN, image)) {
            inTurn = deletion.size();
            turn = CompletableFuture.allOf(earlier).handleAsync((_, _) -> makeRoom(deletion.size()), executor);
        }
        return Optional.of(turn);
    }

    /// Returns how many topics it has erased. A failure must not stop the deletions.
    private int makeRoom(Size added) {
        try {
            var image = calls.newestImage();
            var size = Size.of(image).plus(added);
            if (!size.exceeds(CROWDED, image)) {
                return 0;
            }
            var erasures = new ArrayList<TrashRequest.Erasure>();
            for (var one : dispensable(image)) {
                if (size.exceeds(CLEARED, image)) {
                    erasures.add(new TrashRequest.Erasure(one.topic().id(), Map.of()));
                    size = size.minus(image.trash().entry(one.topic().id()).orElseThrow());
                }
            }
            if (!erasures.isEmpty()) {
                var request = new TrashRequest.Erase(
                        erasures, image.index(), Feature.MIRRORED_DELETIONS.isIn(image.featureLevel()));
                calls.propose(new MetadataCommand.AlterTrash(Uuids.newRequestId(), request));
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
