package io.weirlog.client;

import io.weirlog.common.Backoff;
import io.weirlog.v1.AssignedPartition;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.Pause;
import io.weirlog.v1.Resume;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides on which stream a group's member reads each partition (`Sources` in `consumer.proto`). Only [#renew] and
/// [#close] may be called from outside the consumer's thread.
///
/// | State | Read on | Leaves when |
/// |---|---|---|
/// | home | the group's stream | it was served there, and its source is connected |
/// | parked | none | it is not paused: to its source if that is connected in time, and otherwise home |
/// | direct | a [DirectStream] | a seek, a pause, a problem, a new source or the lease's end parks it |
///
/// So only the group's stream reports errors, and a member that reaches one broker reads everything through it.
final class GroupRoutes {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CONNECTING_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /// How long a new partition waits for the connection to its source.
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);
    /// How long a partition stays home after its source has failed.
    private static final Backoff RETRY = new Backoff(250, 60_000);

    private final GroupOptions options;
    private final Connections connections;
    private final ReconnectingStream home;
    private final Supplier<ConsumeInitial> template;
    private final Runnable onArrival;
    /// The partitions that ever had another source, by their numbers on the group's stream.
    private final Map<Integer, Route> routes = new LinkedHashMap<>();

    private final List<DirectStream> streams = new CopyOnWriteArrayList<>();
    private boolean changed;
    private long lookNanos = System.nanoTime();
    private volatile long leaseEndNanos = System.nanoTime();
    private volatile boolean closed;

    private static final class Route {
        private final PartitionReading reading;
        private final long createdNanos = System.nanoTime();
        private Optional<Address> source = Optional.empty();
        private boolean isHome = true;
        private @Nullable DirectStream stream;
        private int failures;
        private long retryNanos;

        Route(PartitionReading reading) {
            this.reading = reading;
        }

        void detach() {
            if (stream != null) {
                stream.remove(reading);
                stream = null;
            }
        }
    }

    /// @param template supplies the first request of a direct stream, without partitions and credit
    GroupRoutes(
            GroupOptions options,
            Connections connections,
            ReconnectingStream home,
            Supplier<ConsumeInitial> template,
            Runnable onArrival) {
        this.options = options;
        this.connections = connections;
        this.home = home;
        this.template = template;
        this.onArrival = onArrival;
    }

    void assigned(PartitionReading reading, AssignedPartition assigned) {
        if (assigned.hasLastLeaderEpoch() && reading.position() == assigned.getStartOffset()) {
            reading.startsAfter(new ReadEpoch(
                    OptionalInt.of(assigned.getLastLeaderEpoch()),
                    assigned.hasEpochReadFrom() ? OptionalLong.of(assigned.getEpochReadFrom()) : OptionalLong.empty()));
        }
        if (!assigned.getSource().isEmpty()) {
            route(reading).isHome = false;
            moved(reading, assigned.getSource());
        }
    }

    /// @param address empty for the group's stream
    void moved(PartitionReading reading, String address) {
        var route = route(reading);
        route.detach();
        route.source = Address.tryParse(address);
        route.failures = 0;
        route.retryNanos = System.nanoTime();
        changed = true;
    }

    private Route route(PartitionReading reading) {
        return routes.computeIfAbsent(reading.assignment(), number -> new Route(reading));
    }

    private void failed(PartitionReading reading) {
        var route = route(reading);
        route.detach();
        route.retryNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY.millis(route.failures++));
        changed = true;
    }

    void renew(long leaseNanos) {
        leaseEndNanos = System.nanoTime() + leaseNanos;
    }

    boolean isHome(int assignment) {
        var route = routes.get(assignment);
        return route == null || route.isHome;
    }

    /// Takes a seek, pause or resume of one partition that is not home. Other requests are for the group's stream.
    boolean take(ConsumeRequest.Builder request) {
        return (request.hasSeek() && park(request.getSeek().getAssignment()))
                || (request.hasPause() && park(request.getPause().getAssignments(0)))
                || (request.hasResume() && park(request.getResume().getAssignments(0)));
    }

    private boolean park(int assignment) {
        var route = routes.get(assignment);
        if (route == null || route.isHome) {
            return false;
        }
        route.detach();
        changed = true;
        return true;
    }

    void revoked(int assignment) {
        park(assignment);
        routes.remove(assignment);
    }

    /// Stops all direct reads, because the membership has ended.
    void ended() {
        routes.clear();
        streams.forEach(DirectStream::close);
        streams.clear();
    }

    boolean isEmpty() {
        return routes.isEmpty();
    }

    /// Returns whether [#update] must run before anything more is read.
    boolean hasChanged() {
        return changed;
    }

    long updateInNanos() {
        return lookNanos - System.nanoTime();
    }

    List<DirectStream> streams() {
        return streams;
    }

    /// Moves the partitions to where they belong now.
    void update() {
        var nowNanos = System.nanoTime();
        var isLeased = nowNanos - leaseEndNanos < 0;
        if (!changed && nowNanos - lookNanos < 0 && (isLeased || streams.isEmpty())) {
            return;
        }
        changed = false;
        lookNanos = nowNanos + LOOK_NANOS;
        for (var route : routes.values()) {
            if (!isLeased) {
                route.detach();
            }
            if (route.stream == null && !route.reading.isPaused() && (!route.isHome || route.reading.isServed())) {
                place(route, isLeased, nowNanos);
            }
        }
        for (var stream : List.copyOf(streams)) {
            if (closed || !isLeased || (stream.isEmpty() && !isSource(stream))) {
                stream.close();
                streams.remove(stream);
            }
        }
        // Sources that have no stream yet count too, because credit that was granted cannot be withdrawn.
        var sources = routes.values().stream().flatMap(route -> route.source.stream());
        var count = Math.max(streams.size(), sources.distinct().count());
        // The group's stream keeps the other half of the buffer.
        streams.forEach(stream -> stream.credit().share(options.bufferRecords(), options.bufferBytes(), 2 * count));
    }

    /// A source keeps its stream while its partitions are paused, because some programs pause after each poll.
    private boolean isSource(DirectStream stream) {
        return routes.values().stream().flatMap(route -> route.source.stream()).anyMatch(stream::leadsTo);
    }

    private void place(Route route, boolean isLeased, long nowNanos) {
        var source = route.source.filter(
                address -> isLeased && nowNanos - route.retryNanos >= 0 && connections.isWorthTrying(address));
        if (source.isPresent() && connections.connect(source.get())) {
            goDirect(route, source.get());
        } else if (source.isPresent() && nowNanos - route.createdNanos < CONNECT_NANOS) {
            lookNanos = nowNanos + CONNECTING_LOOK_NANOS;
        } else if (!route.isHome) {
            goHome(route);
        }
    }

    private void goDirect(Route route, Address source) {
        if (route.isHome) {
            route.isHome = false;
            home.send(ConsumeRequest.newBuilder()
                    .setPause(Pause.newBuilder().addAssignments(route.reading.assignment())));
        }
        var stream =
                streams.stream().filter(open -> open.leadsTo(source)).findAny().orElse(null);
        if (stream == null) {
            stream = new DirectStream(source, connections, template.get(), onArrival, this::failed);
            streams.add(stream);
        }
        stream.add(route.reading);
        route.stream = stream;
    }

    private void goHome(Route route) {
        var reading = route.reading;
        route.isHome = true;
        reading.cameBack();
        // An untouched start needs no seek. After one, [GroupResets] would not wait for a leader that lags behind it.
        if (reading.isLocated() || reading.hasSought()) {
            reading.readAgain();
            home.send(ConsumeRequest.newBuilder().setSeek(reading.takeSeek().orElseThrow()));
        }
        home.send(ConsumeRequest.newBuilder().setResume(Resume.newBuilder().addAssignments(reading.assignment())));
    }

    void close() {
        closed = true;
        streams.forEach(DirectStream::close);
    }
}
