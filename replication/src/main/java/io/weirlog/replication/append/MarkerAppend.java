package io.weirlog.replication.append;

import io.weirlog.log.MarkerResult;
import io.weirlog.record.TransactionMarker;
import io.weirlog.wire.Payload;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The append of a transaction marker, which waits for all in-sync replicas. A marker that need not be written is
/// answered once the records that show this are committed.
public final class MarkerAppend implements InTransaction, Consumer<AppendResult> {
    private final TransactionMarker marker;
    private final boolean epochRises;
    private final CompletableFuture<MarkerAppendResult> outcome = new CompletableFuture<>();
    /// The reason why the marker is not written, if any. Used on the owner thread.
    private @Nullable MarkerResult known;

    /// @param epochRises see [io.weirlog.log.ProducerAdmission#judge(TransactionMarker, boolean)]
    public MarkerAppend(TransactionMarker marker, boolean epochRises) {
        this.marker = marker;
        this.epochRises = epochRises;
    }

    public AppendCommand command(long wallMillis, long deadlineNanos) {
        return new AppendCommand(
                Payload.of(marker.encode(wallMillis)),
                1,
                Acks.ALL,
                Optional.empty(),
                Optional.empty(),
                false,
                deadlineNanos,
                this,
                Optional.of(this),
                false,
                Optional::empty);
    }

    public CompletableFuture<MarkerAppendResult> outcome() {
        return outcome;
    }

    TransactionMarker marker() {
        return marker;
    }

    boolean epochRises() {
        return epochRises;
    }

    void isKnown(MarkerResult why) {
        known = why;
    }

    @Override
    public void accept(AppendResult result) {
        outcome.complete(
                switch (result) {
                    case AppendResult.Appended appended -> new MarkerAppendResult.Written(appended.baseOffset());
                    case AppendResult.Repeated _ -> ofKnown();
                    case AppendResult.Unknown _ -> new MarkerAppendResult.Unknown();
                    case AppendResult.NotAppended(AppendRefusal.NotLeader _),
                            AppendResult.NotAppended(AppendRefusal.ShuttingDown _) ->
                        new MarkerAppendResult.NotLeader();
                    case AppendResult.NotAppended(var refusal) -> new MarkerAppendResult.Failed(refusal.toString());
                });
    }

    private MarkerAppendResult ofKnown() {
        return switch (known) {
            case MarkerResult.AlreadyWritten() -> new MarkerAppendResult.AlreadyWritten();
            case MarkerResult.Late(var currentEpoch) -> new MarkerAppendResult.Late(currentEpoch);
            case MarkerResult.CoordinatorFenced(var current) -> new MarkerAppendResult.CoordinatorFenced(current);
            case null -> throw new IllegalStateException("a marker was taken for a repeated batch");
        };
    }
}
