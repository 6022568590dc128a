package io.weirlog.simulation.mirror;

import static io.weirlog.fixture.Await.await;

import io.weirlog.mirror.copy.LaneTransactions;
import io.weirlog.mirror.copy.PartitionStreams;
import io.weirlog.mirror.core.Lane;
import io.weirlog.mirror.core.LaneEvent;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.v1.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// [PartitionStreams] without the mirror's machine, and all that they have reported.
final class OpenLanes implements AutoCloseable {
    final List<LaneEvent> events = new ArrayList<>();
    Runnable copySchemas = () -> {};

    private final ScheduledExecutorService loop =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());
    private final Catalog sources;
    private final Catalog targets;
    private final PartitionStreams streams;
    private long lastId;

    OpenLanes(Site source, Site target) {
        sources = new Catalog(source, TopicView::isMirrorable);
        targets = new Catalog(target, TopicView::isMirrorable);
        streams = new PartitionStreams(source, target, loop, () -> copySchemas.run(), this::take);
    }

    private void take(LaneEvent event) {
        events.add(event);
        if (event instanceof LaneEvent.Missed gap) {
            loop.execute(() -> streams.fill(gap.lane(), gap.end()));
        }
    }

    long missed(Lane lane) {
        return eventsOf(lane, LaneEvent.Missed.class)
                .mapToLong(gap -> gap.end() - gap.from())
                .sum();
    }

    /// Returns a lane that is not open yet.
    Lane lane(String topic, int partition) {
        return new Lane(
                ++lastId,
                partition,
                Objects.requireNonNull(sources.topics().get(topic)),
                Objects.requireNonNull(targets.topics().get(topic)));
    }

    Lane open(String topic, int partition) {
        return open(lane(topic, partition), MirroredPartition.getDefaultInstance());
    }

    Lane open(Lane lane, MirroredPartition from) {
        loop.execute(() -> streams.open(lane, from, LaneTransactions.none()));
        return onLoop(() -> lane);
    }

    void close(Lane lane) {
        loop.execute(() -> streams.close(lane));
        var _ = onLoop(() -> lane);
    }

    long heldBytes() {
        return onLoop(streams::heldBytes);
    }

    private <T> T onLoop(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, loop).join();
    }

    List<LaneEvent.Copied> copied(Lane lane) {
        return eventsOf(lane, LaneEvent.Copied.class).toList();
    }

    long end(Lane lane) {
        var copied = copied(lane);
        return copied.isEmpty() ? 0 : copied.getLast().end().getCheckedOffset();
    }

    void awaitEnd(Lane lane, long end) {
        await(() -> lane + " ends at " + end(lane) + ", " + problem(lane), () -> end(lane) == end);
    }

    Optional<Problem> problem(Lane lane) {
        return eventsOf(lane, LaneEvent.Broken.class)
                .map(LaneEvent.Broken::problem)
                .findFirst();
    }

    Problem awaitProblem(Lane lane) {
        await(lane + " breaks", () -> problem(lane).isPresent());
        return problem(lane).orElseThrow();
    }

    private <E> Stream<E> eventsOf(Lane lane, Class<E> kind) {
        return events.stream()
                .filter(event -> event.lane().id() == lane.id() && kind.isInstance(event))
                .map(kind::cast);
    }

    @Override
    public void close() {
        loop.execute(streams::close);
        var _ = onLoop(() -> streams);
        loop.shutdown();
    }
}
