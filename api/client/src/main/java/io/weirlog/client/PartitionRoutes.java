package io.weirlog.client;

import io.grpc.Status;
import io.weirlog.client.PartitionRoute.SourceKind;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Pause;
import io.weirlog.v1.Resume;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides on which stream a consumer reads each partition. Its *home* stream leads to any broker and has all
/// partitions. Only [#renew] and [#close] may be called from outside the consumer's thread.
///
/// | State | Read on | Leaves when |
/// |---|---|---|
/// | home | the home stream | it is redirected; or it was served there, and its offered source is connected |
/// | parked | none | it is not paused: to its source if that can be used, and otherwise home |
/// | direct | a [DirectStream] | a seek, a pause, a failure, a new source or the lease's end parks it |
///
/// A group's broker *offers* sources (`Sources` in `consumer.proto`) and forwards the other reads, so a member that
/// reaches one broker reads everything through it. A consumer without a group is *redirected*: to a leader, and from
/// there to a follower in its rack (KIP-392). A redirect holds until it fails, and then the home stream is asked again.
///
/// If a leader serves nothing, a direct stream to any broker *relays* the partition. The home stream is asked for the
/// leader meanwhile, because a broker that forwards reports neither a new leader nor a missing one.
final class PartitionRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionRoutes.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CONNECTING_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /// How long a new partition waits for the connection to its source.
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);
    /// How often the home stream is asked for the leaders of relayed partitions.
    private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(1);
    /// How long a partition stays with its leader after a follower failed to serve it.
    private static final long LEADER_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Connections connections;
    private final ReconnectingStream home;
    private final Owner owner;
    /// The partitions that ever had another source.
    private final Map<PartitionReading, PartitionRoute> routes = new LinkedHashMap<>();

    private final List<DirectStream> streams = new CopyOnWriteArrayList<>();
    private long sourceCount;
    private boolean changed;
    /// The error that the next [#update] throws.
    private @Nullable WeirlogException unserved;
    private long lookNanos = System.nanoTime();
    private long askNanos = System.nanoTime();
    private volatile long leaseEndNanos = System.nanoTime();
    private volatile boolean closed;

    /// The session whose partitions are routed.
    interface Owner extends DirectStream.Owner {
        /// Resizes the credit of one of so many direct streams to its share of the buffer.
        void shareBuffer(CreditWindow direct, long sources);

        /// Takes a partition that has returned to the home stream, where it waits to be resumed.
        void cameHome(PartitionReading reading);
    }

    PartitionRoutes(Connections connections, ReconnectingStream home, Owner owner) {
        this.connections = connections;
        this.home = home;
        this.owner = owner;
    }

    /// Takes a new partition that the group's stream does not send, because it has another source.
    void beginAt(PartitionReading reading, String address) {
        route(reading).isHome = false;
        offer(reading, address);
    }

    /// @param address empty for the group's stream
    void offer(PartitionReading reading, String address) {
        var route = route(reading);
        route.detach();
        route.source = Address.tryParse(address);
        route.failures = 0;
        route.retryNanos = System.nanoTime();
        changed = true;
    }

    /// Returns the leader to which the message redirects its partition.
    static Optional<Address> leaderOf(ConsumeResponse message) {
        var problem = message.getProblem().getProblem();
        return problem.getReason() == ErrorReason.ERROR_REASON_NOT_LEADER
                ? Address.tryParse(problem.getMetadataOrDefault("leader_address", ""))
                : Optional.empty();
    }

    void redirectToLeader(PartitionReading reading, Address leader) {
        var route = route(reading);
        redirect(route, isInReach(route, leader) ? SourceKind.LEADER : SourceKind.RELAYED, leader);
    }

    /// A leader that has failed must be connected first, because each attempt would stall the partition.
    private boolean isInReach(PartitionRoute route, Address leader) {
        return route.unreached.equals(Optional.of(leader))
                ? System.nanoTime() - route.retryNanos >= 0
                        && connections.isWorthTrying(leader)
                        && connections.connect(leader)
                : connections.mayUse(leader);
    }

    /// Does nothing if the partition is paused, has a follower already, or has recently lost one.
    void redirectToFollower(PartitionReading reading, Address follower) {
        var route = route(reading);
        var hasFollower = route.kind == SourceKind.FOLLOWER && route.source.isPresent();
        if (!reading.isPaused() && !hasFollower && System.nanoTime() - route.retryNanos >= 0) {
            redirect(route, SourceKind.FOLLOWER, follower);
        }
    }

    private void redirect(PartitionRoute route, SourceKind kind, Address source) {
        if (route.reading.isServed()) {
            route.unservedSinceNanos = OptionalLong.empty();
        }
        route.kind = kind;
        route.source = Optional.of(source);
        route.reading.rerouted();
        leaveHome(route);
        park(route.reading);
    }

    private PartitionRoute route(PartitionReading reading) {
        return routes.computeIfAbsent(reading, PartitionRoute::new);
    }

    /// Takes a partition that its direct stream cannot read.
    void failed(PartitionReading reading) {
        park(reading);
        var route = route(reading);
        var nowNanos = System.nanoTime();
        if (route.kind == SourceKind.OFFERED) {
            route.backOff(nowNanos);
            return;
        }
        if (route.kind == SourceKind.LEADER && !reading.isServed()) {
            if (routes.values().stream().noneMatch(other -> other.unreached.equals(route.source))) {
                LOG.info(
                        "the leader at {} does not serve this client: reading through another broker",
                        route.source.orElseThrow());
            }
            route.backOff(nowNanos);
            route.unreached = route.source;
            route.kind = SourceKind.RELAYED;
            return;
        }
        if (route.kind == SourceKind.FOLLOWER) {
            route.retryNanos = nowNanos + LEADER_NANOS;
        }
        checkServed(route, nowNanos);
        route.source = Optional.empty();
        reading.interrupted();
    }

    /// Detects a partition that is never read, because its leader and the streams that relay it keep failing.
    private void checkServed(PartitionRoute route, long nowNanos) {
        var sinceNanos = route.unservedSinceNanos.orElse(nowNanos);
        route.unservedSinceNanos = OptionalLong.empty();
        if (route.reading.isServed() || route.reading.isPaused()) {
            return;
        }
        var patience = connections.config().requestTimeout();
        if (nowNanos - sinceNanos < patience.toNanos()) {
            route.unservedSinceNanos = OptionalLong.of(sinceNanos);
            return;
        }
        unserved = WeirlogException.local(
                Status.Code.UNAVAILABLE,
                ErrorReason.ERROR_REASON_UNSPECIFIED,
                route.reading.partition() + " could not be read for " + patience.toMillis()
                        + " ms: the cluster says that " + route.source.orElseThrow()
                        + " leads it, which does not serve this client");
    }

    void renew(long leaseNanos) {
        leaseEndNanos = System.nanoTime() + leaseNanos;
    }

    boolean isHome(PartitionReading reading) {
        var route = routes.get(reading);
        return route == null || route.isHome;
    }

    /// Returns false for a message of the home stream about a partition that has left it. A partition whose start is
    /// unknown returns instead if it is served there, because no seek could ask for that message again.
    boolean admitFromHome(PartitionReading reading, ConsumeResponse message) {
        var route = routes.get(reading);
        if (route == null || route.isHome) {
            return true;
        }
        if (reading.isStartUnknown() && (message.hasBatch() || message.hasEndOfPartition())) {
            park(reading);
            route.source = Optional.empty();
            goHome(route);
        } else if (route.isRelayed()
                && leaderOf(message).map(leader -> isInReach(route, leader)).orElse(true)) {
            pauseAtHome(reading);
            park(reading);
            route.source = Optional.empty();
        }
        return route.isHome;
    }

    /// Makes the next [#update] place the partition anew, at its position. Returns false if it is home.
    boolean park(PartitionReading reading) {
        var route = routes.get(reading);
        if (route == null || route.isHome) {
            return false;
        }
        route.detach();
        changed = true;
        return true;
    }

    /// Restarts an unpaused partition on its direct stream, whose broker keeps the start. Returns false if it is home.
    boolean resume(PartitionReading reading) {
        var route = routes.get(reading);
        if (route != null && route.stream != null && !reading.isPaused()) {
            route.stream.resume(reading);
        }
        return !isHome(reading);
    }

    void remove(PartitionReading reading) {
        park(reading);
        routes.remove(reading);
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

    long sourceCount() {
        return sourceCount;
    }

    /// Moves the partitions to where they belong now.
    ///
    /// @throws WeirlogException if a partition's redirects have served nothing for the request timeout
    void update() {
        var nowNanos = System.nanoTime();
        var isLeased = nowNanos - leaseEndNanos < 0;
        if (!changed && nowNanos - lookNanos < 0 && (isLeased || streams.isEmpty())) {
            return;
        }
        changed = false;
        lookNanos = nowNanos + LOOK_NANOS;
        for (var route : routes.values()) {
            // A paused partition still needs its start, because the latest offset moves on.
            var isWanted = !route.reading.isPaused() || route.reading.isStartUnknown();
            if (!isLeased || !isWanted) {
                route.detach();
            }
            if (route.stream == null && isWanted && (!route.isHome || route.reading.isServed())) {
                place(route, isLeased, nowNanos);
            }
            if (route.kind == SourceKind.LEADER && route.reading.isServed()) {
                route.unreached = Optional.empty();
                route.failures = 0;
            }
        }
        askForLeaders(nowNanos);
        for (var stream : List.copyOf(streams)) {
            if (closed || !isLeased || (stream.isEmpty() && !isSource(stream))) {
                stream.close();
                streams.remove(stream);
            }
        }
        // Sources that have no stream yet count too, because credit that was granted cannot be withdrawn.
        var sources = routes.values().stream().flatMap(route -> route.source.stream());
        sourceCount = Math.max(streams.size(), sources.distinct().count());
        streams.forEach(stream -> owner.shareBuffer(stream.credit(), sourceCount));
        var thrown = unserved;
        unserved = null;
        if (thrown != null) {
            throw thrown;
        }
    }

    /// Resumes the relayed partitions on the home stream, whose answers go to [#admitFromHome].
    private void askForLeaders(long nowNanos) {
        if (nowNanos - askNanos >= 0) {
            askNanos = nowNanos + ASK_NANOS;
            var relayed = Resume.newBuilder();
            routes.values().stream()
                    .filter(route -> route.isRelayed() && route.stream != null && route.reading.isNamed())
                    .forEach(route -> relayed.addAssignments(route.reading.assignment()));
            if (relayed.getAssignmentsCount() > 0) {
                home.send(ConsumeRequest.newBuilder().setResume(relayed));
            }
        }
    }

    /// A source keeps its stream while its partitions are paused, because some programs pause after each poll.
    private boolean isSource(DirectStream stream) {
        return routes.values().stream().anyMatch(route -> route.belongsOn(stream));
    }

    private void place(PartitionRoute route, boolean isLeased, long nowNanos) {
        if (route.kind != SourceKind.OFFERED && route.source.isPresent()) {
            goDirect(route, route.source.get());
            return;
        }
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

    private void leaveHome(PartitionRoute route) {
        if (route.isHome) {
            route.isHome = false;
            pauseAtHome(route.reading);
        }
    }

    private void pauseAtHome(PartitionReading reading) {
        home.send(ConsumeRequest.newBuilder().setPause(Pause.newBuilder().addAssignments(reading.assignment())));
    }

    private void goDirect(PartitionRoute route, Address source) {
        leaveHome(route);
        var stream = streams.stream().filter(route::belongsOn).findAny().orElse(null);
        if (stream == null) {
            stream = new DirectStream(source, route.isRelayed(), connections, owner, this::failed);
            streams.add(stream);
        }
        stream.add(route.reading);
        route.stream = stream;
    }

    private void goHome(PartitionRoute route) {
        var reading = route.reading;
        route.isHome = true;
        reading.rerouted();
        // An untouched start needs no seek. After one, [GroupResets] would not wait for a leader that lags behind it.
        if (reading.isLocated()) {
            reading.readAgain();
        }
        reading.takeSeek()
                .ifPresent(seek -> home.send(ConsumeRequest.newBuilder().setSeek(seek)));
        owner.cameHome(reading);
    }

    void close() {
        closed = true;
        streams.forEach(DirectStream::close);
    }
}
