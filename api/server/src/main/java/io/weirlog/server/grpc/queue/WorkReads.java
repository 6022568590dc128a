package io.weirlog.server.grpc.queue;

import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.Receipt;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.WorkInitial;
import io.weirlog.v1.WorkJobs;
import io.weirlog.v1.WorkResponse;
import io.weirlog.wire.Framed;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/// Reads the leased ranges of one Work stream, in the cheapest form that its client accepts. Its methods run on the
/// stream's sequential executor.
final class WorkReads {
    /// After stored batches could not be sent, this many reads do not try again: the cause, such as compression,
    /// usually lasts. A read with more jobs still tries, because the failed range may only have been too short.
    private static final int READS_AFTER_MISS = 16;
    /// The size of a response's `resume_token`, with its tag and length.
    private static final int RESUME_TOKEN_BYTES = 18;

    private final WorkerCalls shared;
    private final WorkStream stream;
    private final String queue;
    private final int bytesMax;
    private final long rangeBytesMax;
    private final AtomicInteger readsToSkip = new AtomicInteger();
    private volatile boolean lastWasStored;
    private volatile int missedJobs;

    /// @param response is closed by its receiver
    record Read(Framed<WorkResponse> response, List<Receipt> jobs) {}

    /// @throws ProblemException if a limit is invalid
    WorkReads(WorkerCalls shared, WorkStream stream, WorkInitial initial) {
        if (initial.getMaxRangeBytes() < 0) {
            throw ProblemException.invalid("`max_range_bytes` must not be negative: " + initial.getMaxRangeBytes());
        }
        this.shared = shared;
        this.stream = stream;
        this.queue = initial.getQueue();
        this.bytesMax = shared.delivery().bytesMax(initial.getMaxBytes());
        this.rangeBytesMax = Math.min(initial.getMaxRangeBytes() - RESUME_TOKEN_BYTES, 2L * bytesMax);
    }

    static int jobs(List<LeasedRange> ranges) {
        return ranges.stream().mapToInt(LeasedRange::count).sum();
    }

    /// Returns the most bytes of jobs for the next take.
    long bytesMax() {
        return Math.min(bytesMax, stream.bytesMax());
    }

    /// Whether reading the ranges will probably deliver all jobs. The next take would overtake any that are given back.
    boolean expectsWhole(List<LeasedRange> ranges) {
        return lastWasStored && mayBeStored(ranges);
    }

    /// A client with a quota gets single jobs, so that it does not pay for the other records of their batches.
    private boolean mayBeStored(List<LeasedRange> ranges) {
        return rangeBytesMax > 0 && StoredRanges.areWorthwhile(ranges) && !stream.hasQuota();
    }

    /// Reads on another thread: that may take seconds, and the stream must extend its leases meanwhile.
    CompletableFuture<Read> start(List<LeasedRange> ranges) {
        var triesStored = mayBeStored(ranges)
                && (jobs(ranges) > missedJobs || readsToSkip.getAndUpdate(left -> Math.max(0, left - 1)) == 0);
        long bytes = bytesMax();
        return CompletableFuture.supplyAsync(
                () -> (triesStored ? stored(ranges) : Optional.<Read>empty()).orElseGet(() -> singly(ranges, bytes)),
                shared.executor());
    }

    private Optional<Read> stored(List<LeasedRange> ranges) {
        var response = shared.stored().read(queue, ranges, rangeBytesMax, stream.rights());
        lastWasStored = response.isPresent();
        if (response.isEmpty()) {
            missedJobs = jobs(ranges);
            readsToSkip.set(READS_AFTER_MISS);
            return Optional.empty();
        }
        var jobs = new ArrayList<Receipt>();
        for (var range : ranges) {
            for (int i = 0; i < range.count(); i++) {
                jobs.add(range.receipt(queue, range.start().plus(i)));
            }
        }
        return Optional.of(new Read(response.get(), jobs));
    }

    private Read singly(List<LeasedRange> ranges, long bytes) {
        var delivered = shared.delivery().deliver(queue, ranges, Optional::empty, bytes, stream.rights());
        var response = WorkResponse.newBuilder().setJobs(WorkJobs.newBuilder().addAllJobs(delivered.jobs()));
        return new Read(Framed.of(response.build()), delivered.receipts());
    }
}
