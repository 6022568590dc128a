package io.weirlog.cli.canary;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.client.Acknowledgement;
import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.OffsetOutOfRangeException;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.SendCallback;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/// Writes and reads one partition, and passes the results to its checker. The lock guards the checker and the counts,
/// which the threads of the producer and the [LogEndProbe] also use. No call to the cluster holds it.
///
/// Every 30 s, and at the end of a run, a *pass* reads the last 1,024 records again. The loss of an older record goes
/// unnoticed. A pass reads no new records, so a slow one raises the reported latency and gap.
final class PartitionProbe extends Probe {
    private static final long PASS_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int BUFFER_BYTES = 256 << 10;

    final PartitionRef partition;
    private final Function<ConsumerOptions, Consumer> consumers;
    private final Producer producer;
    private final CanaryOptions options;
    private final Findings findings;
    private final PartitionChecker checker;
    private final PartitionMeters meters;

    /// The key tells this probe's records from those of other runs and partitions. The value is the record's number.
    private final String key = UUID.randomUUID().toString();

    private Optional<Consumer> reader = Optional.empty();
    private long passBeganNanos;
    /// The next pass waits while this one catches up. Otherwise a slow reader would never reach the new records.
    private long passAdvancedNanos;

    private long dueNanos = clock.nanos();
    private OptionalLong position = OptionalLong.empty();
    private OptionalLong firstReadNanos = OptionalLong.empty();
    private OptionalLong finishNanos = OptionalLong.empty();
    private boolean acknowledgedAfterFinish;
    private boolean finished;
    private volatile Duration retention = CanaryTopic.RETENTION;

    PartitionProbe(
            Function<ConsumerOptions, Consumer> consumers,
            Producer producer,
            CanaryOptions options,
            int number,
            Findings findings,
            MeterRegistry registry) {
        super("partition " + number, options.clock());
        this.partition = new PartitionRef(options.topic(), number);
        this.consumers = consumers;
        this.producer = producer;
        this.options = options;
        this.findings = findings;
        this.checker = new PartitionChecker(number);
        this.meters = new PartitionMeters(registry, number);
    }

    @Override
    void step() {
        long nowNanos = clock.nanos();
        if (nowNanos - dueNanos >= 0) {
            dueNanos = nowNanos + options.interval().toNanos();
            nextNumber(nowNanos).ifPresent(number -> write(number, nowNanos));
        }
        try {
            if (reader.isEmpty() || isPassOver(nowNanos)) {
                release();
                beginPass().ifPresent(this::openReader);
            }
            if (reader.isPresent()) {
                reader.get()
                        .poll(Duration.ofNanos(Math.max(0, dueNanos - clock.nanos())))
                        .forEach(this::onRead);
                reader.get().position(partition).ifPresent(this::onPosition);
                return;
            }
        } catch (WeirlogException e) {
            onReadFailed(e);
            release();
        }
        LockSupport.parkNanos(dueNanos - clock.nanos());
    }

    @Override
    void release() {
        reader.ifPresent(Consumer::close);
        reader = Optional.empty();
    }

    private void openReader(long offset) {
        reader = Optional.of(consumers.apply(ConsumerOptions.builder()
                .partition(partition.topic(), partition.partition(), StartAt.offset(offset))
                .bufferBytes(BUFFER_BYTES)
                .build()));
    }

    private void write(long number, long sentNanos) {
        var record = ProducerRecord.of(partition.topic(), key, Long.toString(number));
        producer.send(record.toPartition(partition.partition()), new SendCallback() {
            @Override
            public void onAcknowledged(Acknowledgement acknowledgement) {
                onWritten(number, sentNanos, acknowledgement.offset());
            }

            @Override
            public void onFailed(WeirlogException failure) {
                onWriteFailed(number, failure);
            }
        });
    }

    private synchronized OptionalLong nextNumber(long nowNanos) {
        return acknowledgedAfterFinish || !checker.hasRoom()
                ? OptionalLong.empty()
                : OptionalLong.of(checker.send(nowNanos, clock.wallMillis()));
    }

    private synchronized boolean isPassOver(long nowNanos) {
        return nowNanos - passAdvancedNanos > PASS_NANOS
                || checker.hasMissedRecord()
                || (finishNanos.isPresent() && !isAfter(passBeganNanos, finishNanos));
    }

    private synchronized OptionalLong beginPass() {
        passBeganNanos = clock.nanos();
        passAdvancedNanos = passBeganNanos;
        expire();
        return checker.beginPass();
    }

    /// Precedes each judgement of a read, because the process may have paused for hours within a pass.
    private void expire() {
        long ageMillis = retention.toMillis() / 2;
        checker.expire(clock.nanos() - TimeUnit.MILLISECONDS.toNanos(ageMillis), clock.wallMillis() - ageMillis);
    }

    private synchronized void onWritten(long number, long sentNanos, OptionalLong offset) {
        checker.acknowledged(number, offset);
        acknowledgedAfterFinish |= isAfter(sentNanos, finishNanos);
        meters.written(latency(sentNanos));
        findings.add(checker.takeAnomalies());
    }

    private synchronized void onWriteFailed(long number, WeirlogException failure) {
        checker.failed(number, !failure.outcome().equals(Optional.of(AppendOutcome.APPEND_OUTCOME_NOT_APPENDED)));
        meters.failed();
        availability.failed(Failure.of(failure));
        findings.add(checker.takeAnomalies());
    }

    private synchronized void onRead(ConsumerRecord record) {
        expire();
        if (checker.isCatchingUp()) {
            passAdvancedNanos = clock.nanos();
        }
        checker.read(record.offset(), number(record)).ifPresent(sentNanos -> {
            long nowNanos = clock.nanos();
            meters.read(latency(sentNanos));
            if (!isLastAnswerOverdue(nowNanos)) {
                availability.succeeded(nowNanos);
            }
            position = OptionalLong.of(record.offset() + 1);
            firstReadNanos = OptionalLong.of(firstReadNanos.orElse(nowNanos));
        });
        findings.add(checker.takeAnomalies());
    }

    /// Records can come back although each write times out. Counting them would keep the run waiting for ever.
    private boolean isLastAnswerOverdue(long nowNanos) {
        return !acknowledgedAfterFinish
                && isAfter(nowNanos - options.outageMax().toNanos(), finishNanos);
    }

    private synchronized void onPosition(long offset) {
        expire();
        checker.readerIsAt(offset);
        findings.add(checker.takeAnomalies());
    }

    private synchronized void onReadFailed(WeirlogException error) {
        availability.failed(Failure.of(error));
        expire();
        var endOffset = error.metadata().get("end_offset");
        if (error instanceof OffsetOutOfRangeException range) {
            checker.logStartsAt(range.logStartOffset());
        } else if (error.reason() == ErrorReason.ERROR_REASON_TRUNCATED && endOffset != null) {
            checker.truncatedTo(Long.parseLong(endOffset));
        } else if (error.reason() == ErrorReason.ERROR_REASON_LOG_CORRUPT) {
            checker.damaged();
        }
        findings.add(checker.takeAnomalies());
    }

    /// Returns the offset that the log must reach. It is empty while records come back, because they show any loss.
    synchronized OptionalLong beginEndCheck() {
        return availability.gap(clock.nanos()).compareTo(options.refresh()) > 0
                ? checker.beginEndCheck()
                : OptionalLong.empty();
    }

    synchronized void onLogEnd(long offset) {
        expire();
        checker.logEndsAt(offset);
        findings.add(checker.takeAnomalies());
    }

    private OptionalLong number(ConsumerRecord record) {
        try {
            return record.keyText().equals(Optional.of(key))
                    ? OptionalLong.of(Long.parseLong(record.valueText().orElse("")))
                    : OptionalLong.empty();
        } catch (NumberFormatException damaged) {
            return OptionalLong.empty();
        }
    }

    /// Records from before the first round trip have no latency, because they measure the canary's own start.
    private OptionalLong latency(long sentNanos) {
        return isAfter(sentNanos, firstReadNanos) ? OptionalLong.of(clock.nanos() - sentNanos) : OptionalLong.empty();
    }

    private static boolean isAfter(long nanos, OptionalLong eventNanos) {
        return eventNanos.isPresent() && nanos - eventNanos.getAsLong() >= 0;
    }

    void setRetention(Duration retention) {
        this.retention = retention;
    }

    synchronized OptionalLong position() {
        return position;
    }

    /// Asks for a last record and a last pass.
    synchronized void finish() {
        finishNanos = OptionalLong.of(finishNanos.orElseGet(clock::nanos));
    }

    /// Stays true through later passes, because the probe has stopped writing and its gap would count as an outage.
    synchronized boolean isFinished() {
        finished |= acknowledgedAfterFinish && isAfter(passBeganNanos, finishNanos) && checker.isSettled();
        return finished;
    }

    synchronized CanaryReport.Row row(Optional<BrokerId> leader) {
        return meters.row(leader, availability.longestGap(gapEndNanos()));
    }

    /// A finished probe has stopped writing, so the time since then is no gap.
    synchronized long gapEndNanos() {
        return isFinished() ? finishNanos.orElseThrow() : clock.nanos();
    }
}
