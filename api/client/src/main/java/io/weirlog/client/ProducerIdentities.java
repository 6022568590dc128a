package io.weirlog.client;

import io.weirlog.v1.InitProducerRequest;
import io.weirlog.v1.InitProducerResponse;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerServiceGrpc;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Obtains the producer id from the cluster, and a new epoch when a partition needs one. Other partitions keep their
/// epoch. Only the sender thread uses it.
final class ProducerIdentities implements IdentitySource {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final UnaryCalls calls;
    private final Consumer<Runnable> mailbox;
    private final Consumer<Problem> onFailure;
    private final Consumer<Problem> onRefusal;
    private Optional<ProducerIdentity> newest = Optional.empty();
    private String clusterId = "";
    /// Counts changes of the cluster id, so that responses from an earlier cluster are ignored.
    private int clustersBefore;

    private boolean asking;
    private int attempts;
    private long askAgainNanos = System.nanoTime();

    /// @param mailbox runs tasks on the sender's thread
    /// @param onFailure receives the problem of each failed request
    /// @param onRefusal also receives each non-retriable problem
    ProducerIdentities(
            UnaryCalls calls, Consumer<Runnable> mailbox, Consumer<Problem> onFailure, Consumer<Problem> onRefusal) {
        this.onRefusal = onRefusal;
        this.onFailure = onFailure;
        this.calls = calls;
        this.mailbox = mailbox;
    }

    /// Requests a new identity in the background if no newer one is available.
    @Override
    public Optional<ProducerIdentity> after(Optional<ProducerIdentity> known, long nowNanos) {
        if (newest.isPresent() && !newest.equals(known) && !isNewer(known, newest.get())) {
            return newest;
        }
        if (!asking && nowNanos - askAgainNanos >= 0) {
            ask();
        }
        return Optional.empty();
    }

    @Override
    public boolean meet(String answeringId) {
        var answering = calls.connections().cluster().incarnation(answeringId);
        if (answering.isEmpty()) {
            return false;
        }
        var isAnother = !clusterId.isEmpty() && !clusterId.equals(answering);
        if (isAnother) {
            forget();
        }
        clusterId = answering;
        return isAnother;
    }

    @Override
    public void forget() {
        clusterId = "";
        clustersBefore++;
        asking = false;
        askAgainNanos = System.nanoTime();
        newest = Optional.empty();
    }

    private static boolean isNewer(Optional<ProducerIdentity> known, ProducerIdentity other) {
        return known.filter(one -> one.producerId() == other.producerId() && one.epoch() > other.epoch())
                .isPresent();
    }

    /// No refusal lasts, because the user may get the right before the next request.
    @Override
    public Optional<Problem> refusal() {
        return Optional.empty();
    }

    private void ask() {
        asking = true;
        var asked = clustersBefore;
        var request = InitProducerRequest.newBuilder();
        newest.ifPresent(known -> request.setProducerId(known.producerId()).setProducerEpoch(known.epoch()));
        calls.ask(
                ProducerServiceGrpc.getInitProducerMethod(),
                request.build(),
                TIMEOUT,
                new UnaryCalls.Done<InitProducerResponse>() {
                    @Override
                    public void answered(InitProducerResponse answer) {
                        mailbox.accept(() -> {
                            if (asked == clustersBefore) {
                                begin(answer);
                            }
                        });
                    }

                    @Override
                    public void failed(Problem problem) {
                        mailbox.accept(() -> {
                            if (asked == clustersBefore) {
                                pause(problem);
                            }
                        });
                    }
                });
    }

    private void begin(InitProducerResponse answer) {
        asking = false;
        attempts = 0;
        newest = Optional.of(new ProducerIdentity(answer.getProducerId(), (short) answer.getProducerEpoch()));
    }

    private void pause(Problem problem) {
        asking = false;
        attempts++;
        onFailure.accept(problem);
        var jitter = ThreadLocalRandom.current().nextDouble();
        var decision = RetryPolicy.DEFAULT.repeatable(problem, attempts, Long.MAX_VALUE, jitter);
        // A timeout is not a refusal, so it must not fail the waiting batches.
        if (decision instanceof RetryPolicy.Fail && !UnaryCalls.isSilence(problem)) {
            onRefusal.accept(problem);
        }
        askAgainNanos =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RetryPolicy.DEFAULT.delayMillis(attempts, jitter));
    }
}
