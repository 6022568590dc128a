package io.weirlog.deploy.cluster;

import io.weirlog.log.inspect.LogFiles;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The files of one replica. Its broker may be running.
public record StoredLog(Path directory) {
    public enum Age {
        OLD,
        ACTIVE
    }

    public enum Field {
        VALUE,
        BASE_OFFSET,
        LENGTH,
        CRC
    }

    /// A batch as it was read from its segment.
    public record Batch(Path segment, int position, ByteBuffer bytes) {
        public long baseOffset() {
            return RecordBatch.of(bytes).baseOffset();
        }

        /// @param bit counted from the field's lowest bit, below 32
        public void flip(Field field, int bit) throws IOException {
            var fieldEnd = switch (field) {
                // The values of these tests are long, and end shortly before their batch does.
                case VALUE -> bytes.remaining() - 100;
                case BASE_OFFSET -> BatchFormat.BASE_OFFSET_AT + Long.BYTES;
                case LENGTH -> BatchFormat.LENGTH_AT + Integer.BYTES;
                case CRC -> BatchFormat.CRC_AT + Integer.BYTES;
            };
            var at = fieldEnd - 1 - bit / Byte.SIZE;
            try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
                file.seek(position + at);
                file.write(bytes.get(at) ^ (1 << bit % Byte.SIZE));
            }
        }

        /// Cuts the segment off, so many bytes into this batch.
        void cut(int keptBytes) throws IOException {
            try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
                file.setLength(position + keptBytes);
            }
        }
    }

    /// Returns batches by their base offsets: those of each segment up to the first that is cut off or fails its CRC.
    /// Returns none while the broker replaces files.
    public NavigableMap<Long, Batch> batches(Age age) throws IOException {
        var batches = new TreeMap<Long, Batch>();
        try {
            for (var segment : segments(age)) {
                read(segment).forEach(batch -> batches.put(batch.baseOffset(), batch));
            }
        } catch (NoSuchFileException | NotDirectoryException replaced) {
            batches.clear();
        }
        return batches;
    }

    /// Whether a segment has exactly these bytes at their offset.
    boolean holds(Batch sound) throws IOException {
        for (var age : Age.values()) {
            var found = batches(age).get(sound.baseOffset());
            if (found != null && found.bytes().equals(sound.bytes())) {
                return true;
            }
        }
        return false;
    }

    private List<Path> segments(Age age) throws IOException {
        var all = LogFiles.find(directory).stream()
                .flatMap(log -> log.segments().stream().map(base -> log.segmentFile(base, LogFiles.LOG)))
                .toList();
        var closed = Math.max(0, all.size() - 1);
        return age == Age.OLD ? all.subList(0, closed) : all.subList(closed, all.size());
    }

    private static List<Batch> read(Path segment) throws IOException {
        var bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
        var batches = new ArrayList<Batch>();
        for (var at = 0; bytes.limit() - at >= BatchFormat.HEADER_BYTES; ) {
            var batch = RecordBatch.at(bytes, at);
            var size = batch.sizeBytes();
            if (size < BatchFormat.HEADER_BYTES || size > bytes.limit() - at || !batch.crcIsValid()) {
                break;
            }
            batches.add(new Batch(segment, at, bytes.slice(at, size)));
            at += size;
        }
        return batches;
    }
}
