package io.weirlog.log;

import static io.weirlog.log.JournalBlocks.BLOCK_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.Crc;
import io.weirlog.fixture.FuzzTarget;
import io.weirlog.fixture.KeptFiles;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.storage.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

/// An input is a journal's block without its padding and checksums. It is replayed on a disk in memory.
class JournalsFuzzTargetTest extends FuzzTarget {
    private static final Path FOLDER = Path.of("/data");
    private static final Path OUTSIDE = Path.of("/x");
    private static final int CRC32_AT = BLOCK_BYTES - 2 * Integer.BYTES;

    /// The log and the key of some entries of the kept journal.
    private static final String LOG = "journaled-0";

    private static final long KEY = 0xaf19_0c4b_aebf_67adL;

    @Override
    protected List<byte[]> seeds() throws IOException {
        var journal = KeptFiles.matching(".*/journal").getFirst();
        var seeds = new ArrayList<byte[]>();
        for (int at = 0; journal[at] != 0; at += BLOCK_BYTES) {
            int end = at + CRC32_AT;
            while (journal[end - 1] == 0) {
                end--;
            }
            seeds.add(Arrays.copyOfRange(journal, at, end));
        }
        return seeds;
    }

    @Override
    protected boolean accepts(byte[] input) throws IOException {
        var block = ByteBuffer.wrap(Arrays.copyOf(input, BLOCK_BYTES));
        var crc = new CRC32();
        crc.update(block.array(), 0, CRC32_AT);
        block.putInt(CRC32_AT, (int) crc.getValue());
        block.putInt(CRC32_AT + Integer.BYTES, Crc.of(block.slice(0, CRC32_AT + Integer.BYTES)));

        var disk = FaultyStorage.ofOneThread(0);
        for (var log : List.of(FOLDER.resolve(LOG), OUTSIDE)) {
            disk.createDirectories(log);
            disk.openForWrite(log.resolve(JournalMember.keyFile(KEY))).close();
            disk.openForWrite(segment(log)).close();
        }
        SmallFiles.replace(disk, FOLDER.resolve(Journal.FILE), block.duplicate());
        // This disk has no sparse files, so a write at a high position must find it full.
        disk.faults().limitGrowth(64 << 10);
        try {
            JournalReplay.run(disk, FOLDER, false);
        } catch (IOException refused) {
            return false;
        }
        assertEquals(0, disk.sizeBytes(segment(OUTSIDE)), "bytes written outside the data directory");
        return JournalBlocks.decode(block).isPresent();
    }

    @Test
    void extremeNamesAndPositionsAreNoDamage() throws IOException {
        var blocks = new JournalBlocks(BLOCK_BYTES);
        for (var name : List.of("t".repeat(249) + "-99999", "...-0", "_-0")) {
            var entry = new JournalBlocks.Entry(
                    name, KEY, Long.MAX_VALUE, 0, Integer.MAX_VALUE - 1, ByteBuffer.allocate(1));
            blocks.add(entry);
            assertEquals(List.of(entry), JournalBlocks.decode(blocks.finish()).orElseThrow());
        }
    }

    private static Path segment(Path log) {
        return LogFileNames.segmentFile(log, 0, LogFileNames.LOG);
    }
}
