package io.weirlog.metadata.controller;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.FormerLeader;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand.BrokerLife;
import io.weirlog.metadata.image.BrokerImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/// Tracks broker heartbeats on the active controller, and decides which brokers to fence, unfence, drain or let stop.
///
/// A broker is *heard of* while its heartbeat stream is up and was used within the session timeout, and for a short
/// grace period after the stream breaks. If the controller's clock jumps between two ticks, the controller itself was
/// paused, and it renews all sessions.
///
/// A newly active controller has no heartbeat history, so each unfenced broker begins a full session. Only the broker
/// on the former leader's node is likely to have failed, and Raft has kept its last contact: its session runs from
/// there, or ends after the grace period if its connection has closed (ADR 71). Its fence waits for the brokers that
/// have not reported yet, because they may have failed with it.
///
/// After a period without an active controller, sessions begin at the first heartbeat from any broker, because a
/// controller that has just started is slow to answer. They shrink to a third when a new incarnation of an awaited
/// broker tries to register, which suggests that the brokers were restarted.
///
/// | heard of | requests | in the metadata     | proposed | reply                                       |
/// |----------|----------|---------------------|----------|---------------------------------------------|
/// | no       |          | in service          | fence    |                                             |
/// | no       |          | fenced              |          |                                             |
/// | yes, now | serve    | fenced, caught up   | unfence  | fenced                                      |
/// | yes      | serve    | fenced and draining |          | fenced: only an operator cancels a drain    |
/// | yes      | serve    | in service          |          | in service                                  |
/// | yes      | drain    | in service          | drain    | whether it may stop                         |
/// | yes      | drain    | drain is overdue    | fence    |                                             |
/// | yes      | stop     | in service          | fence    |                                             |
///
/// Brokers that fall silent together are fenced by one command. If they were fenced one by one, leadership would pass
/// from one dead broker to the next, and only the last of them could lead again. If all are silent, and
/// no connection has closed, the controller first tries to hand over ([PortSuspicion]).
///
/// These decisions are only proposals: each is guarded by the broker's epoch, and takes effect once it is in the log.
/// Each broker has at most one proposal in flight, besides commands that fence several brokers.
public final class BrokerLiveness {
    /// @param eagerMillis the heartbeat interval of a broker that is fenced or wants to drain or stop
    public record Times(long sessionMillis, long brokenStreamGraceMillis, long eagerMillis) {
        /// Returns the normal heartbeat interval. A session covers several heartbeats, so losing one is harmless.
        long relaxedMillis() {
            return Math.max(1, sessionMillis / 6);
        }

        /// Returns the time without a leader from which a change of the controller counts as an outage.
        long outageMillis() {
            return 2 * sessionMillis;
        }

        /// Returns how long to wait for the first heartbeat after an outage. If all brokers are silent, a slow
        /// controller is the more likely cause.
        long firstHeartbeatMillis() {
            return 3 * sessionMillis;
        }

        /// Returns how long to wait for brokers after an outage in which some were restarted. Their new incarnations
        /// cannot register until it expires.
        long restartedMillis() {
            return Math.max(1, sessionMillis / 3);
        }
    }

    public enum Wish {
        SERVE,
        DRAIN,
        STOP
    }

    /// A change of a broker's state to propose to the log.
    public enum Step {
        FENCE,
        UNFENCE,
        DRAIN
    }

    public sealed interface Event {
        /// This node leads the quorum now, and has applied its log.
        ///
        /// @param former the leader that this node followed before, if any
        record Activated(long nowMillis, Optional<FormerLeader> former) implements Event {}

        record Deactivated() implements Event {}

        /// @param stream the id of the heartbeat stream, which is never reused
        /// @param metadataIndex the last metadata index that the broker has applied
        record Heard(
                long stream,
                long nowMillis,
                BrokerId broker,
                BrokerEpoch epoch,
                UUID incarnation,
                long metadataIndex,
                Wish wish)
                implements Event {}

        record StreamBroken(long stream, long nowMillis) implements Event {}

        /// A proposal for the broker has succeeded or failed. The next tick decides again in either case.
        record ProposalEnded(BrokerId broker) implements Event {}

        record Tick(long nowMillis) implements Event {}
    }

    public sealed interface Effect {
        record Answer(long stream, boolean fenced, boolean draining, boolean mayStop, long nextHeartbeatMillis)
                implements Effect {}

        /// Notifies the broker on this stream that its registration was removed or replaced.
        record EndLife(long stream, String message) implements Effect {}

        record Propose(BrokerId broker, BrokerEpoch epoch, Step step) implements Effect {}

        /// Asks another controller to become the active one.
        record HandOver() implements Effect {}

        record FenceTogether(List<BrokerLife> lives) implements Effect {
            public FenceTogether {
                lives = List.copyOf(lives);
            }
        }
    }

    private static final class Session {
        final BrokerEpoch epoch;
        OptionalLong stream = OptionalLong.empty();
        OptionalLong brokenAtMillis = OptionalLong.empty();
        long heardAtMillis;
        long metadataIndex;
        /// The metadata index that the broker must reach before it is unfenced.
        long caughtUpIndex;
        Wish wish = Wish.SERVE;
        int openProposals;
        final DrainProgress drain = new DrainProgress();
        /// Whether this controller still waits for the broker's first heartbeat.
        boolean awaited;

        Session(BrokerEpoch epoch, long nowMillis) {
            this.epoch = epoch;
            this.heardAtMillis = nowMillis;
        }
    }

    private final Times times;
    private final PortSuspicion ownPort;
    private final TreeMap<BrokerId, Session> sessions = new TreeMap<>();
    private final Map<Long, BrokerId> streams = new HashMap<>();
    private boolean active;
    private long tickedAtMillis;
    /// Whether the last tick postponed the liveness check to the next one.
    private boolean postponed;

    /// Whether this controller became active after an outage, and has seen no sign that the brokers were restarted.
    private boolean patient;
    /// Whether the former leader's connections have closed, so that all brokers began to look for a successor at once.
    private boolean formerIsGone;
    /// After an outage, sessions do not expire until this time or the first heartbeat of any broker.
    private long firstHeartbeatDueMillis;

    public BrokerLiveness(Times times) {
        this.times = times;
        this.ownPort = new PortSuspicion(times.sessionMillis());
    }

    /// @param image the newest metadata
    public List<Effect> step(MetadataImage image, Event event) {
        var effects = new ArrayList<Effect>();
        switch (event) {
            case Event.Activated(var now, var former) -> activate(image, now, former);
            case Event.Deactivated() -> deactivate();
            case Event.Heard heard when active -> heard(image, heard, effects);
            case Event.Heard _ -> {} // The caller redirects the broker to the active controller.
            case Event.StreamBroken(var stream, var now) -> broken(stream, now);
            case Event.ProposalEnded(var broker) -> ended(broker);
            case Event.Tick(var now) -> tick(image, now, effects);
        }
        return effects;
    }

    /// Returns why a new incarnation of the broker cannot register now, or empty if it can. The registered incarnation
    /// keeps the id for as long as it may be alive.
    public Optional<String> registrationBarrier(MetadataImage image, BrokerId id, UUID incarnation, long nowMillis) {
        var registered = image.broker(id).filter(broker -> !broker.incarnation().equals(incarnation));
        var session = sessions.get(id);
        if (!active || registered.isEmpty() || session == null || session.wish == Wish.STOP) {
            return Optional.empty();
        }
        ownPort.excuse();
        if (patient && session.awaited) {
            patient = false;
            sessions.values().stream()
                    .filter(each -> each.awaited)
                    .forEach(each -> each.heardAtMillis -= times.sessionMillis() - times.restartedMillis());
        }
        // The old incarnation must be fenced first, together with those that failed with it: see the class comment.
        return session.epoch.equals(registered.get().epoch())
                        && (!registered.get().fenced() || isHeardOf(session, nowMillis))
                ? Optional.of("another process is in service as broker " + id + ", at "
                        + registered.get().endpoints().values())
                : Optional.empty();
    }

    private void activate(MetadataImage image, long nowMillis, Optional<FormerLeader> former) {
        deactivate();
        active = true;
        var recent = former.filter(leader -> leader.silenceMillis() < times.outageMillis());
        patient = recent.isEmpty();
        if (patient) {
            ownPort.excuse();
        } else {
            ownPort.trust();
        }
        formerIsGone = recent.filter(FormerLeader::gone).isPresent();
        firstHeartbeatDueMillis = nowMillis + times.firstHeartbeatMillis();
        tickedAtMillis = nowMillis;
        image.brokers().stream().filter(broker -> !broker.fenced()).forEach(broker -> {
            var session = new Session(broker.epoch(), nowMillis);
            session.awaited = true;
            sessions.put(broker.id(), session);
            recent.filter(leader -> leader.id().equals(broker.id())).ifPresent(leader -> {
                // A slow election leaves it half a session, because it had no controller to report to.
                session.heardAtMillis -= Math.min(leader.silenceMillis(), times.sessionMillis() / 2);
                session.brokenAtMillis = leader.gone() ? OptionalLong.of(nowMillis) : OptionalLong.empty();
            });
        });
    }

    private void deactivate() {
        active = false;
        patient = false;
        sessions.clear();
        streams.clear();
    }

    private void heard(MetadataImage image, Event.Heard heard, List<Effect> effects) {
        ownPort.trust();
        var registered = image.broker(heard.broker());
        var trouble = trouble(registered, heard);
        if (registered.isEmpty() || trouble.isPresent()) {
            streams.remove(heard.stream());
            effects.add(new Effect.EndLife(heard.stream(), trouble.orElse("")));
            return;
        }
        var session = sessions.get(heard.broker());
        if (session == null || !session.epoch.equals(heard.epoch())) {
            session = new Session(heard.epoch(), heard.nowMillis());
            sessions.put(heard.broker(), session);
        }
        if (!session.stream.equals(OptionalLong.of(heard.stream()))) {
            session.stream.ifPresent(streams::remove);
            session.stream = OptionalLong.of(heard.stream());
            session.caughtUpIndex = image.index();
            streams.put(heard.stream(), heard.broker());
        }
        if (awaitsFirstHeartbeat(heard.nowMillis())) {
            firstHeartbeatDueMillis = heard.nowMillis();
            renewSessions(heard.nowMillis());
        }
        session.awaited = false;
        session.brokenAtMillis = OptionalLong.empty();
        session.heardAtMillis = heard.nowMillis();
        session.metadataIndex = heard.metadataIndex();
        session.wish = heard.wish();
        review(image, heard.broker(), session, heard.nowMillis(), true, effects);
        effects.add(answer(image, heard.stream(), registered.get(), session));
    }

    private static Optional<String> trouble(Optional<BrokerImage> registered, Event.Heard heard) {
        if (registered.isEmpty()) {
            return Optional.of("broker " + heard.broker() + " is not registered, or not any more");
        }
        var broker = registered.get();
        if (!broker.epoch().equals(heard.epoch()) || !broker.incarnation().equals(heard.incarnation())) {
            return Optional.of("broker " + heard.broker() + " was registered again by another process, at "
                    + broker.endpoints().values() + ": this one is in epoch " + heard.epoch()
                    + ", the other one in " + broker.epoch());
        }
        return Optional.empty();
    }

    private Effect answer(MetadataImage image, long stream, BrokerImage broker, Session session) {
        boolean waits = broker.fenced() || session.wish != Wish.SERVE;
        return new Effect.Answer(
                stream,
                broker.fenced(),
                broker.draining(),
                session.wish != Wish.SERVE
                        && session.drain.mayStop(image, broker, session.metadataIndex, session.heardAtMillis),
                waits ? times.eagerMillis() : times.relaxedMillis());
    }

    private void broken(long stream, long nowMillis) {
        var broker = streams.remove(stream);
        var session = broker == null ? null : sessions.get(broker);
        if (session != null && session.stream.equals(OptionalLong.of(stream))) {
            session.stream = OptionalLong.empty();
            session.brokenAtMillis = OptionalLong.of(nowMillis);
        }
    }

    private void ended(BrokerId broker) {
        var session = sessions.get(broker);
        if (session != null && session.openProposals > 0) {
            session.openProposals--;
        }
    }

    private void tick(MetadataImage image, long nowMillis, List<Effect> effects) {
        if (!active) {
            return;
        }
        if (nowMillis - tickedAtMillis >= times.sessionMillis() / 2) {
            // This process was paused, and has not yet read the heartbeats that arrived meanwhile.
            renewSessions(nowMillis);
        }
        boolean late = nowMillis - tickedAtMillis >= times.relaxedMillis();
        tickedAtMillis = nowMillis;
        // After a shorter pause, skip one check so that queued heartbeats can be read. Never skip two in a row, because
        // every tick may be late.
        postponed = late && !postponed;
        if (postponed || awaitsFirstHeartbeat(nowMillis)) {
            return;
        }
        for (var broker : image.brokers()) {
            if (!broker.fenced()) {
                var session = sessions.get(broker.id());
                if (session == null || !session.epoch.equals(broker.epoch())) {
                    sessions.put(broker.id(), new Session(broker.epoch(), nowMillis));
                }
            }
        }
        doubtOwnPort(image, nowMillis, effects);
        boolean someMayReport = sessions.values().stream().anyMatch(each -> each.awaited && !isSilent(each, nowMillis));
        Predicate<Session> isJudged = session -> !(session.awaited && someMayReport);
        fenceTogether(image, nowMillis, isJudged, effects);
        List.copyOf(sessions.entrySet()).stream()
                .filter(entry -> isJudged.test(entry.getValue()))
                .forEach(entry -> review(image, entry.getKey(), entry.getValue(), nowMillis, false, effects));
    }

    private void doubtOwnPort(MetadataImage image, long nowMillis, List<Effect> effects) {
        boolean hearsNobody = sessions.values().stream().anyMatch(each -> !isHeardOf(each, nowMillis))
                && sessions.values().stream()
                        .allMatch(each -> each.brokenAtMillis.isEmpty() && isSilent(each, nowMillis));
        if (hearsNobody && image.controllers().size() > 1 && ownPort.allAreSilent(nowMillis)) {
            renewSessions(nowMillis);
        }
        if (ownPort.takeHandOver(nowMillis)) {
            effects.add(new Effect.HandOver());
        }
    }

    private boolean awaitsFirstHeartbeat(long nowMillis) {
        return patient && nowMillis < firstHeartbeatDueMillis;
    }

    private void renewSessions(long nowMillis) {
        sessions.values().forEach(session -> session.heardAtMillis = nowMillis);
    }

    /// When one session expires, also fences all brokers that have been silent for about as long, because they may have
    /// failed together. A broker with a proposal in flight does not trigger a fence, but is included in one: it
    /// would otherwise stay in service alone.
    private void fenceTogether(MetadataImage image, long nowMillis, Predicate<Session> isJudged, List<Effect> effects) {
        var gone = new ArrayList<BrokerLife>();
        boolean due = false;
        for (var entry : sessions.entrySet()) {
            var session = entry.getValue();
            boolean serves = image.broker(entry.getKey())
                    .filter(broker -> !broker.fenced() && broker.epoch().equals(session.epoch))
                    .isPresent();
            if (serves && isSilent(session, nowMillis)) {
                gone.add(new BrokerLife(entry.getKey(), session.epoch));
                due |= isJudged.test(session) && session.openProposals == 0 && !isHeardOf(session, nowMillis);
            }
        }
        if (due) {
            gone.forEach(life -> Objects.requireNonNull(sessions.get(life.id())).openProposals++);
            effects.add(new Effect.FenceTogether(gone));
        }
    }

    private boolean isSilent(Session session, long nowMillis) {
        boolean quiet =
                session.brokenAtMillis.isPresent() || nowMillis - session.heardAtMillis >= times.sessionMillis() / 2;
        // A broker that may still be waiting for a silent controller counts as silent only after its full timeout.
        return !isHeardOf(session, nowMillis) || (quiet && (!session.awaited || formerIsGone));
    }

    /// @param speaks whether the broker's heartbeat has just arrived
    private void review(
            MetadataImage image, BrokerId id, Session session, long nowMillis, boolean speaks, List<Effect> effects) {
        var registered = image.broker(id).filter(broker -> broker.epoch().equals(session.epoch));
        if (registered.isEmpty()) {
            forget(id, session);
            return;
        }
        boolean fenced = registered.get().fenced();
        boolean heardOf = isHeardOf(session, nowMillis);
        if (fenced && !heardOf && session.openProposals == 0) {
            forget(id, session);
            return;
        }
        var step = heardOf ? wanted(registered.get(), session, speaks) : fenceUnless(fenced);
        if (step.isPresent() && session.openProposals == 0) {
            session.openProposals++;
            effects.add(new Effect.Propose(id, session.epoch, step.get()));
        }
    }

    /// @param speaks whether a heartbeat has just arrived. Unfencing requires that, because a dead broker's session may
    ///     not have expired yet
    private Optional<Step> wanted(BrokerImage broker, Session session, boolean speaks) {
        boolean waits = broker.fenced() && !broker.draining();
        return switch (session.wish) {
            case SERVE ->
                waits && speaks && session.metadataIndex >= session.caughtUpIndex
                        ? Optional.of(Step.UNFENCE)
                        : Optional.empty();
            case DRAIN -> {
                if (broker.draining() && session.drain.isOverdue(session.metadataIndex, session.heardAtMillis)) {
                    yield fenceUnless(broker.fenced());
                }
                yield broker.fenced() || broker.draining() ? Optional.empty() : Optional.of(Step.DRAIN);
            }
            case STOP -> fenceUnless(broker.fenced());
        };
    }

    private static Optional<Step> fenceUnless(boolean fenced) {
        return fenced ? Optional.empty() : Optional.of(Step.FENCE);
    }

    private boolean isHeardOf(Session session, long nowMillis) {
        if (nowMillis - session.heardAtMillis >= times.sessionMillis()) {
            return false;
        }
        return session.brokenAtMillis.isEmpty()
                || nowMillis - session.brokenAtMillis.getAsLong() < times.brokenStreamGraceMillis();
    }

    private void forget(BrokerId id, Session session) {
        sessions.remove(id, session);
        session.stream.ifPresent(streams::remove);
    }
}
