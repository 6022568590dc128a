package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.archive.ArchiveCheck;
import io.weirlog.replication.partition.ArchiveGuard;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a replica delete archived records only after this broker has read and validated their objects (A9). The
/// metadata may be older than the store, and the store may have lost or damaged an object since its upload.
final class LocalCopyGuard implements ArchiveGuard {
    private static final Logger LOG = LoggerFactory.getLogger(LocalCopyGuard.class);

    /// How long a successful check stays valid. The replica is woken at once, so only a busy disk can delay it.
    private static final long VALID_MILLIS = 10_000;

    /// The approximate number of full objects per check. The limit gives other partitions a turn, and bounds the work
    /// repeated after a failure.
    private static final int STEP_OBJECTS = 16;

    private record Question(OffsetRange offsets, Runnable confirmed) {}

    private record Confirmation(OffsetRange offsets, long expiryMillis) {}

    private record Delay(int failures, long endMillis) {}

    private final ArchiveVerifier verifier;
    private final ArchiveVerifier.Setup setup;
    private final ArchiveUploader.Ports ports;
    private final Executor owner;
    private final Executor workers;
    private final Map<TopicPartition, Confirmation> confirmations = new ConcurrentHashMap<>();

    /// The pending deletion requests: queued, being checked or delayed. Only the owner thread uses these fields.
    private final Map<TopicPartition, Question> questions = new HashMap<>();

    private final SequencedMap<TopicPartition, Integer> waitingWithFailures = new LinkedHashMap<>();
    private final Map<TopicPartition, Delay> delayed = new LinkedHashMap<>();
    private final Map<TopicPartition, String> storeFailures = new HashMap<>();

    /// The offsets whose blocks were already validated for a pending request. Later checks read only their footers.
    private final Map<TopicPartition, OffsetRange> validated = new HashMap<>();

    private int checks;

    LocalCopyGuard(
            ArchiveVerifier verifier,
            ArchiveVerifier.Setup setup,
            ArchiveUploader.Ports ports,
            Executor owner,
            Executor workers) {
        this.verifier = verifier;
        this.setup = setup;
        this.ports = ports;
        this.owner = owner;
        this.workers = workers;
    }

    @Override
    public Offset confirmedEnd(TopicPartition id, OffsetRange wanted, Runnable confirmed) {
        var known = confirmations.get(id);
        var end = known != null && isValid(known) && known.offsets().contains(wanted.from())
                ? known.offsets().to()
                : wanted.from();
        if (!end.isBefore(wanted.to())) {
            return wanted.to();
        }
        owner.execute(() -> ask(id, new Question(wanted, confirmed), end));
        return end;
    }

    private boolean isValid(Confirmation confirmation) {
        return verifier.nowMillis() < confirmation.expiryMillis()
                && setup.ownsFolder().getAsBoolean();
    }

    private void ask(TopicPartition id, Question question, Offset confirmedEnd) {
        if (confirmedEnd.isAfter(question.offsets().from())) {
            validated.putIfAbsent(id, new OffsetRange(question.offsets().from(), confirmedEnd));
        }
        if (questions.put(id, question) == null) {
            waitingWithFailures.put(id, 0);
            startChecks();
        }
    }

    /// Returns why the partition's last check did not finish. Runs on the owner thread.
    Optional<String> failure(TopicPartition id) {
        return Optional.ofNullable(storeFailures.get(id));
    }

    void tick() {
        storeFailures.keySet().retainAll(questions.keySet());
        confirmations
                .entrySet()
                .removeIf(one -> !isValid(one.getValue())
                        || verifier.needs(one.getKey(), one.getValue().offsets()));
        delayed.forEach((id, delay) -> {
            if (verifier.nowMillis() >= delay.endMillis()) {
                waitingWithFailures.put(id, delay.failures());
            }
        });
        delayed.keySet().removeAll(waitingWithFailures.keySet());
        startChecks();
    }

    private void startChecks() {
        while (checks < setup.uploads().checksMax() && !waitingWithFailures.isEmpty()) {
            var next = waitingWithFailures.pollFirstEntry();
            var id = next.getKey();
            var offsets = Objects.requireNonNull(questions.get(id)).offsets();
            var head = ports.image().get().archiveHead(id);
            if (head.isEmpty() || ports.views().apply(id).isEmpty()) {
                questions.remove(id);
                validated.remove(id);
            } else if (!setup.ownsFolder().getAsBoolean()
                    || head.get().end().isBefore(offsets.to())
                    || verifier.needs(id, offsets)) {
                delayed.put(id, new Delay(next.getValue(), verifier.nowMillis()));
            } else {
                startCheck(id, head.get(), offsets, next.getValue());
            }
        }
    }

    private void startCheck(TopicPartition id, ArchiveHead head, OffsetRange wanted, int failures) {
        var known = validated.get(id);
        var readEnd = known != null && known.contains(wanted.from()) ? known.to() : wanted.from();
        double share = Math.min(1, (double) STEP_OBJECTS * setup.uploads().roundBytes() / head.sizeBytes());
        long stepOffsets =
                1 + (long) (share * (head.end().value() - head.start().value()));
        // Each step rereads the footers of all objects with a local copy. Growing steps keep that work linear.
        stepOffsets = Math.max(stepOffsets, (readEnd.value() - wanted.from().value()) / 3);
        long stepEnd = Math.max(readEnd.value(), head.start().value()) + stepOffsets;
        var offsets = OffsetRange.of(wanted.from().value(), Math.min(wanted.to().value(), stepEnd));
        checks++;
        workers.execute(() -> {
            boolean stored = isStored(id, head, offsets, readEnd);
            owner.execute(() -> checked(id, offsets, stored, failures));
        });
    }

    private boolean isStored(TopicPartition id, ArchiveHead head, OffsetRange offsets, Offset readEnd) {
        var sound = new AtomicBoolean(true);
        ArchiveCheck.Listener listener = loss -> {
            sound.set(false);
            verifier.readFailed(id, loss.offsets().from());
        };
        try {
            if (readEnd.isBefore(offsets.to())) {
                ArchiveCheck.beforeDeletion(ports.store(), head, new OffsetRange(readEnd, offsets.to()), listener);
            }
            if (readEnd.isAfter(offsets.from())) {
                new ArchiveCheck(ports.store(), ArchiveCheck.Depth.FOOTERS, listener)
                        .run(head, new OffsetRange(offsets.from(), readEnd));
            }
            owner.execute(() -> storeFailures.remove(id));
            return sound.get();
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} keeps its archived records, because the store fails", id, e);
            owner.execute(() -> storeFailures.put(id, String.valueOf(e.getMessage())));
            return false;
        }
    }

    private void checked(TopicPartition id, OffsetRange offsets, boolean stored, int failures) {
        checks--;
        if (stored && !verifier.needs(id, offsets)) {
            confirmations.put(id, new Confirmation(offsets, verifier.nowMillis() + VALID_MILLIS));
            var question = Objects.requireNonNull(questions.get(id));
            if (offsets.to().isBefore(question.offsets().to())) {
                validated.put(id, offsets);
                waitingWithFailures.put(id, 0);
            } else {
                questions.remove(id);
                validated.remove(id);
            }
            question.confirmed().run();
        } else {
            delayed.put(
                    id,
                    new Delay(
                            failures + 1,
                            verifier.nowMillis() + setup.uploads().retry().millis(failures)));
        }
        startChecks();
    }
}
