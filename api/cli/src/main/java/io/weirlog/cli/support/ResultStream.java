package io.weirlog.cli.support;

import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The standard output of a command. A [PrintStream] swallows failures; this one keeps the first, so that truncated
/// output is reported.
public final class ResultStream extends PrintStream {
    private static final int BUFFER_BYTES = 64 * 1024;

    private final Kept kept;

    public ResultStream(OutputStream out) {
        this(new Kept(out));
    }

    private ResultStream(Kept kept) {
        super(new BufferedOutputStream(kept, BUFFER_BYTES), false, StandardCharsets.UTF_8);
        this.kept = kept;
    }

    /// Returns the first write failure. A broken pipe, as in `consume orders | head`, is ignored.
    public Optional<IOException> failure() {
        return Optional.ofNullable(kept.failure)
                .filter(failure -> !String.valueOf(failure.getMessage()).contains("roken pipe"));
    }

    /// Stops writing after the first failure, because further output could leave a gap or a duplicate.
    private static final class Kept extends FilterOutputStream {
        private volatile @Nullable IOException failure;

        Kept(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (failure != null) {
                throw new IOException("not written after a failure", failure);
            }
            try {
                out.write(bytes, offset, length);
            } catch (IOException e) {
                failure = e;
                throw e;
            }
        }
    }
}
