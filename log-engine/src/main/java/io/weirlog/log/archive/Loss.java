package io.weirlog.log.archive;

import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.storage.IoCall;
import io.weirlog.log.store.StoreException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/// A manifest, page or object that the store lacks or has damaged.
///
/// @param offsets the records that cannot be read because of it
/// @param problem a message for operators that names the key
public record Loss(String key, OffsetRange offsets, String problem) {

    /// Whether a failure concerns one object, while the store works.
    public static boolean isCause(Throwable failure) {
        return failure instanceof DamagedObjectException
                || (failure instanceof StoreException store && store.kind() == StoreException.Kind.MISSING);
    }

    /// Returns nothing if the read meets a loss, which `problems` then receives. Other failures are thrown.
    static <T> Optional<T> attempt(IoCall<T> read, Consumer<String> problems) throws IOException {
        try {
            return Optional.of(read.run());
        } catch (IOException e) {
            if (!isCause(e)) {
                throw e;
            }
            problems.accept(String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    static <T> Optional<T> attempt(IoCall<T> read) throws IOException {
        return attempt(read, _ -> {});
    }

    /// Leaves out the offsets before `start`, which are deleted.
    static Loss from(Offset start, String key, OffsetRange offsets, String problem) {
        return new Loss(key, start.isAfter(offsets.from()) ? new OffsetRange(start, offsets.to()) : offsets, problem);
    }
}
