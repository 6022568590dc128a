package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.fixture.FuzzTarget;
import io.weirlog.fixture.KeptFiles;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.BatchRewriter;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.Compression;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordHeader;
import io.weirlog.record.RecordReader;
import io.weirlog.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// An input is one batch. It goes to a leader's validation, to a reader and to compaction, which must agree.
class BatchesFuzzTargetTest extends FuzzTarget {
    private static final int BYTES_MAX = 64 << 10;

    @Override
    protected List<byte[]> seeds() throws Exception {
        var batches = new ArrayList<ByteBuffer>();
        for (var segment : KeptFiles.matching(".*/0{20}\\.log")) {
            batches.add(RecordBatch.parse(ByteBuffer.wrap(segment)).slice());
        }
        batches.add(new TransactionMarker(1, (short) 2, TransactionMarker.Outcome.COMMIT, 3).encode(4));
        for (var compression : Compression.values()) {
            var builder = new RecordBatchBuilder(compression, 256);
            builder.append(1000, new byte[1], new byte[99], List.of(new RecordHeader("h", new byte[1])));
            builder.append(1005, (byte[]) null, null, List.of());
            batches.add(builder.build());
        }
        return batches.stream()
                .map(batch -> ByteBuffer.allocate(batch.remaining()).put(batch).array())
                .toList();
    }

    @Override
    protected boolean accepts(byte[] input) throws MalformedBatchException {
        var bytes = ByteBuffer.wrap(input);
        // The first pass has the input's own length and checksum.
        isValid(bytes, false);
        isReadable(bytes);
        if (input.length < BatchFormat.HEADER_BYTES) {
            return false;
        }
        RecordBatch.stampCrc(bytes.putInt(BatchFormat.LENGTH_AT, input.length - BatchFormat.PREFIX_BYTES), 0);
        boolean isProduced = isValid(bytes, false);
        if (isValid(bytes, true) || isProduced) {
            assertSurvivesCompaction(RecordBatch.parse(bytes));
        }
        return isReadable(bytes);
    }

    private static boolean isValid(ByteBuffer bytes, boolean imported) {
        var limits = new BatchLimits(BYTES_MAX, BYTES_MAX, imported, imported);
        return BatchValidator.validate(bytes, limits, TimestampBounds.NONE) instanceof BatchCheckResult.Valid;
    }

    private static boolean isReadable(ByteBuffer bytes) {
        try {
            var batch = new CheckedBatches(bytes, 0, Long.MAX_VALUE).next();
            if (batch.isControl()) {
                TransactionMarker.decode(batch);
            }
            RecordReader.readAll(batch, BYTES_MAX);
            return true;
        } catch (MalformedBatchException refused) {
            return false;
        }
    }

    private static void assertSurvivesCompaction(RecordBatch batch) throws MalformedBatchException {
        var rewriter = new BatchRewriter();
        rewriter.start(batch, OptionalLong.of(7));
        for (var reader = RecordReader.open(batch, BYTES_MAX); reader.next(); ) {
            rewriter.keep(reader);
        }
        assertEquals(
                RecordReader.readAll(batch, BYTES_MAX),
                RecordReader.readAll(RecordBatch.parse(rewriter.finish(batch)), 4 * BYTES_MAX));
    }

    /// Released versions have stored such batches, with as many members as their stack allowed.
    @Test
    void gzipMayHaveLongRunsOfEmptyMembers() throws MalformedBatchException {
        var empty = Compression.GZIP.compress(new byte[0], 0, 0);
        var filled = Compression.GZIP.compress(new byte[] {7}, 0, 1);
        var members = ByteBuffer.allocate(150_000 * filled.remaining());
        for (int i = 1; i < 150_000; i++) {
            members.put((i % 50_000 == 0 ? filled : empty).duplicate());
        }
        members.flip();
        assertEquals(ByteBuffer.wrap(new byte[] {7, 7}), Compression.GZIP.decompress(members.duplicate(), 2));
        assertThrows(MalformedBatchException.class, () -> Compression.GZIP.decompress(members, 1));
    }
}
