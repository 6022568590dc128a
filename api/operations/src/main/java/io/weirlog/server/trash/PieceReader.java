package io.weirlog.server.trash;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.ReadTrashResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads one [TrashedPartition.Piece] from the first of its holders that can supply each part. Not thread-safe.
public final class PieceReader {
    private final TrashedPartition.Piece piece;
    private final Reads reads;
    private final List<BrokerId> holders;

    /// Reads from an offset to at most the piece's end, or throws a [StatusRuntimeException].
    @FunctionalInterface
    public interface Reads {
        ReadTrashResponse read(BrokerId broker, long from);
    }

    public PieceReader(TrashedPartition.Piece piece, Reads reads) {
        this.piece = piece;
        this.reads = reads;
        this.holders = new ArrayList<>(piece.holders());
    }

    /// Returns empty if each holder has answered that its records at this offset are damaged or gone.
    ///
    /// @throws StatusRuntimeException if a holder that may have them did not answer
    public Optional<ReadTrashResponse> read(long from) {
        var silence = Optional.<StatusRuntimeException>empty();
        for (var broker : List.copyOf(holders)) {
            try {
                return Optional.of(reads.read(broker, from));
            } catch (StatusRuntimeException e) {
                var code = e.getStatus().getCode();
                if (code != Status.Code.DATA_LOSS && code != Status.Code.NOT_FOUND) {
                    silence = Optional.of(e);
                }
                // The broker goes last, so that later reads do not wait for it again.
                holders.remove(broker);
                holders.add(broker);
            }
        }
        if (silence.isPresent()) {
            throw silence.get();
        }
        return Optional.empty();
    }

    /// Returns where the unreadable records that begin at `lost` end. The steps double, and are then halved.
    public long endOfLoss(long lost) {
        long bad = lost;
        long good = piece.end();
        for (long step = 1; bad + step < good; step *= 2) {
            if (read(bad + step).isPresent()) {
                good = bad + step;
                break;
            }
            bad += step;
        }
        while (good - bad > 1) {
            long middle = bad + (good - bad) / 2;
            if (read(middle).isPresent()) {
                good = middle;
            } else {
                bad = middle;
            }
        }
        return good;
    }
}
