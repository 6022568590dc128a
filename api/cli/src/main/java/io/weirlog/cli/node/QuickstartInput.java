package io.weirlog.cli.node;

import io.weirlog.cli.support.LineReader;
import io.weirlog.cli.support.Quantities;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Optional;

/// The lines that a quickstart writes. They are read once for sending, and again by block for comparison. Only each
/// block's file position is kept in memory, which takes 16 bytes per thousand lines.
final class QuickstartInput {
    /// The number of consecutive lines that go to the same partition.
    static final int LINES_PER_BLOCK = 500;

    /// This limit leaves room for a batch's overhead within the `max.message.bytes` of the quickstart's topic.
    static final int LINE_BYTES_MAX = 7 * 1024 * 1024;

    private final Path file;
    private long[] blockStarts = new long[64];
    private long lines;

    private QuickstartInput(Path file) {
        this.file = file;
    }

    static QuickstartInput ofFile(Path file) {
        return new QuickstartInput(file);
    }

    /// The lines of a stream, which is read to its end and kept in `spool`.
    static QuickstartInput ofStream(InputStream stream, Path spool) throws IOException {
        Files.copy(stream, spool, StandardCopyOption.REPLACE_EXISTING);
        return new QuickstartInput(spool);
    }

    Path file() {
        return file;
    }

    long sizeBytes() throws IOException {
        return Files.size(file);
    }

    /// How many lines [#forEach] has read.
    long lines() {
        return lines;
    }

    /// Receives each line, numbered from 0, and returns false to stop.
    interface LineAction {
        boolean takesMore(long number, byte[] line, long bytesSoFar);
    }

    void forEach(LineAction action) throws IOException {
        try (var stream = Files.newInputStream(file)) {
            var reader = new LineReader(stream, LINE_BYTES_MAX);
            while (true) {
                long start = reader.bytes();
                var line = reader.next();
                if (line.isEmpty()) {
                    return;
                }
                if (lines % LINES_PER_BLOCK == 0) {
                    addBlock(start);
                }
                if (!action.takesMore(lines++, line.get(), reader.bytes())) {
                    return;
                }
            }
        }
    }

    private void addBlock(long start) throws IOException {
        if (lines > Integer.MAX_VALUE - LINES_PER_BLOCK) {
            throw new IOException("more than " + Quantities.number(lines) + " lines");
        }
        int block = Math.toIntExact(lines / LINES_PER_BLOCK);
        if (block == blockStarts.length) {
            blockStarts = Arrays.copyOf(blockStarts, block * 2);
        }
        blockStarts[block] = start;
    }

    /// Reads lines a second time.
    Cursor cursor() throws IOException {
        return new Cursor();
    }

    /// Reads lines by number. Ascending numbers within a block need no seek.
    final class Cursor implements AutoCloseable {
        private InputStream stream = InputStream.nullInputStream();
        private LineReader reader = new LineReader(stream, LINE_BYTES_MAX);
        private long next;
        private long blockEnd;

        private Cursor() {}

        /// The line with this number, from 0; empty if the file has become shorter.
        Optional<byte[]> line(long number) throws IOException {
            if (number < next || number >= blockEnd) {
                open(Math.toIntExact(number / LINES_PER_BLOCK));
            }
            while (next < number && reader.next().isPresent()) {
                next++;
            }
            next++;
            return reader.next();
        }

        private void open(int block) throws IOException {
            stream.close();
            var channel = Files.newByteChannel(file).position(blockStarts[block]);
            stream = Channels.newInputStream(channel);
            reader = new LineReader(stream, LINE_BYTES_MAX);
            next = (long) block * LINES_PER_BLOCK;
            blockEnd = next + LINES_PER_BLOCK;
        }

        @Override
        public void close() throws IOException {
            stream.close();
        }
    }
}
