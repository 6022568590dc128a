package io.weirlog.server.controller;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.internal.v1.HeartbeatResponse;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.command.ElectionKind;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.controller.Demotion;
import io.weirlog.metadata.controller.FullLeaders;
import io.weirlog.metadata.controller.LateReplicas;
import io.weirlog.metadata.controller.LeaderBalancer;
import io.weirlog.server.Uuids;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves leaders away from slow disks and bad links ([LateReplicas]) and from full disks ([FullLeaders]), and back to
/// the preferred replicas ([LeaderBalancer]). It runs on the thread of the [Controller]. A failed proposal is not
/// repeated, because the next heartbeat or tick shows any remaining work.
final class LeadershipMoves {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipMoves.class);

    private final Supplier<MetadataImage> image;
    private final HeartbeatStreams streams;
    private final Function<MetadataCommand, CompletableFuture<Submission>> attempt;
    private final Executor thread;
    private final LongSupplier nowMillis;
    private final LeaderBalancer balancer;
    private final LateReplicas late;
    private final FullLeaders full;
    /// Counts the ends of this controller's terms, so that a late answer does not reach the balancer of the next one.
    private long endedTerms;

    LeadershipMoves(
            long sessionMillis,
            LeaderBalancer.Rules balance,
            Supplier<MetadataImage> image,
            HeartbeatStreams streams,
            Function<MetadataCommand, CompletableFuture<Submission>> attempt,
            Executor thread,
            LongSupplier nowMillis) {
        this.image = image;
        this.streams = streams;
        this.attempt = attempt;
        this.thread = thread;
        this.nowMillis = nowMillis;
        this.balancer = new LeaderBalancer(balance);
        this.late = new LateReplicas(sessionMillis);
        this.full = new FullLeaders(late);
    }

    void reconfigure(LeaderBalancer.Rules balance) {
        balancer.reconfigure(balance, nowMillis.getAsLong());
    }

    void activate() {
        balancer.activate(nowMillis.getAsLong());
    }

    void deactivate() {
        endedTerms++;
        balancer.deactivate();
        late.deactivate();
        full.deactivate();
    }

    void heard(long stream, Controller.Beat beat) {
        long now = nowMillis.getAsLong();
        streams.heard(stream, beat.broker());
        beat.links()
                .ifPresent(
                        links -> late.heardLinks(image.get(), now, beat.broker(), beat.epoch(), beat.isLocal(), links));
        relieveSlowDisks(stream, beat, now);
        relieveFullDisks(beat, now);
    }

    void tick() {
        balance();
        relieveBadLinks();
    }

    private void relieveSlowDisks(long stream, Controller.Beat beat, long now) {
        var leaving = late.heard(image.get(), now, beat.broker(), beat.epoch(), beat.disks());
        boolean knowsDemotion =
                beat.links().filter(links -> !links.demotions().isEmpty()).isPresent();
        if (leaving.isEmpty()) {
            if (streams.takeBarsTurn(stream, now)) {
                barred(beat.broker(), knowsDemotion).ifPresent(message -> streams.send(stream, message));
            }
            return;
        }
        // All leaders learn of the bars before the replicas leave the in-sync sets, or they would add them again.
        streams.sendAll(broker -> barred(broker, knowsDemotion));
        LOG.warn("a disk of broker {} is slow: {} replicas leave the in-sync sets", beat.broker(), leaving.size());
        var command = new MetadataCommand.AlterIsr(Uuids.newRequestId(), beat.broker(), beat.epoch(), leaving);
        var _ = attempt.apply(command).thenRun(() -> thread.execute(() -> late.proposalEnded(beat.broker())));
    }

    private void relieveFullDisks(Controller.Beat beat, long now) {
        full.heard(image.get(), now, beat.broker(), beat.shortages()).ifPresent(handover -> {
            LOG.warn(
                    "a disk of broker {} is full: {} partitions get other leaders",
                    beat.broker(),
                    handover.successors().size());
            var _ = attempt.apply(handover.command(Uuids.newRequestId()))
                    .thenRun(() -> thread.execute(() -> full.proposalEnded(beat.broker())));
        });
    }

    private void relieveBadLinks() {
        var before = late.demotions();
        var relief = late.tick(image.get(), nowMillis.getAsLong());
        var now = late.demotions();
        boolean changed = !now.equals(before);
        if (changed) {
            before.stream()
                    .filter(one -> !now.contains(one))
                    .forEach(ended -> LOG.info("broker {} is not demoted any more", ended.broker()));
            now.stream().filter(one -> !before.contains(one)).forEach(LeadershipMoves::tell);
        }
        if (changed || relief.isPresent()) {
            streams.sendAll(broker -> barred(broker, true));
        }
        relief.ifPresent(found -> {
            var attempts = found.commands(Uuids::newRequestId).stream().map(attempt);
            var _ = Futures.all(attempts.toList()).whenComplete((_, _) -> thread.execute(late::reliefEnded));
        });
    }

    private static void tell(Demotion begun) {
        LOG.warn(
                "broker {} {}: it is demoted until its links have been good for {} ms. `weirlog explain cluster` says"
                        + " more",
                begun.broker(),
                begun.flaps() ? "was fenced twice in a short time" : "is slow, or at one end of a broken link",
                begun.holdMillis());
    }

    /// @param evenIfEmpty ends a demotion at the receivers, which would otherwise wait for its expiry
    private Optional<HeartbeatResponse> barred(BrokerId receiver, boolean evenIfEmpty) {
        var barred = DiskMessages.message(late.barred(receiver, nowMillis.getAsLong())).toBuilder();
        LinkMessages.write(late.demotions(), barred);
        return evenIfEmpty || barred.getBrokersCount() > 0 || barred.hasDemoted()
                ? Optional.of(HeartbeatResponse.newBuilder().setBarred(barred).build())
                : Optional.empty();
    }

    private void balance() {
        var current = image.get();
        var due = balancer.tick(current, nowMillis.getAsLong());
        if (due.isEmpty()) {
            return;
        }
        var partitions = due.stream()
                .filter(id -> !full.isPreferredShort(current, id) && late.mayPreferredLead(current, id))
                .toList();
        if (partitions.isEmpty()) {
            balancer.ended(true);
            return;
        }
        LOG.info("electing the preferred leaders of {} partitions", partitions.size());
        var command = new MetadataCommand.ElectLeaders(Uuids.newRequestId(), ElectionKind.PREFERRED, partitions);
        long endedBefore = endedTerms;
        var _ = attempt.apply(command)
                .thenAccept(submission -> thread.execute(() -> {
                    if (endedTerms == endedBefore) {
                        balancer.ended(submission instanceof Submission.Answered);
                    }
                }));
    }
}
