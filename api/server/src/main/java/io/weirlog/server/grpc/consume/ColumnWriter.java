package io.weirlog.server.grpc.consume;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.weirlog.record.RecordReader;
import io.weirlog.v1.Batch;
import io.weirlog.v1.BytesColumn;
import io.weirlog.v1.RecordColumns;
import io.weirlog.wire.Payload;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Collects records as [RecordColumns]. The values are most of the bytes, so they stay in pooled memory.
final class ColumnWriter implements RecordSink {
    private final ByteBuf offsets = Unpooled.buffer();
    private final ByteBuf timestamps = Unpooled.buffer();
    private final ByteBuf headerCounts = Unpooled.buffer();
    private final ByteBuf headerNameIndexes = Unpooled.buffer();
    private final Map<String, Integer> headerNames = new LinkedHashMap<>();
    private final Column keys = new Column(Unpooled.buffer());
    private final Column headerValues = new Column(Unpooled.buffer());
    private final Column values;

    /// @param expectedBytes the initial room for the values
    ColumnWriter(int expectedBytes) {
        values = new Column(DecodeBuffers.take(expectedBytes));
    }

    @Override
    public void add(RecordReader record) {
        offsets.writeLongLE(record.offset());
        timestamps.writeLongLE(record.timestampMillis());
        keys.add(record.key());
        values.add(record.value());
        var headers = record.headers();
        headerCounts.writeIntLE(headers.size());
        for (var header : headers) {
            headerNameIndexes.writeIntLE(headerNames.computeIfAbsent(header.key(), _ -> headerNames.size()));
            var value = header.value();
            headerValues.add(value == null ? null : ByteBuffer.wrap(value));
        }
    }

    @Override
    public void clear() {
        List.of(offsets, timestamps, headerCounts, headerNameIndexes).forEach(ByteBuf::clear);
        List.of(keys, values, headerValues).forEach(Column::clear);
        headerNames.clear();
    }

    @Override
    public Payload writeTo(Batch.Builder batch) {
        var columns = RecordColumns.newBuilder().setTimestampsMs(wrap(timestamps));
        int last = values.count() - 1;
        if (last >= 0 && offsets.getLongLE(last * Long.BYTES) != batch.getBaseOffset() + last) {
            columns.setOffsets(wrap(offsets));
        }
        if (keys.isPresent()) {
            columns.setKeys(keys.layout().setData(wrap(keys.data)));
        }
        if (values.isPresent()) {
            columns.setValues(values.layout());
        }
        if (!headerNames.isEmpty()) {
            columns.setHeaderCounts(wrap(headerCounts))
                    .addAllHeaderNames(headerNames.keySet())
                    .setHeaderNameIndexes(wrap(headerNameIndexes));
        }
        if (headerValues.isPresent()) {
            columns.setHeaderValues(headerValues.layout().setData(wrap(headerValues.data)));
        }
        var built = columns.build();
        batch.setColumns(built).setCreditBytes(built.getSerializedSize() + values.data.readableBytes());
        return Payload.of(values.data.nioBuffer(), values.data.retain()::release);
    }

    private static ByteString wrap(ByteBuf heap) {
        return UnsafeByteOperations.unsafeWrap(heap.array(), heap.arrayOffset(), heap.writerIndex());
    }

    @Override
    public void close() {
        values.data.release();
    }

    private static final class Column {
        ByteBuf data;
        private final ByteBuf lengths = Unpooled.buffer();
        private final BytesColumn.Builder layout = BytesColumn.newBuilder();

        Column(ByteBuf data) {
            this.data = data;
        }

        void add(@Nullable ByteBuffer entry) {
            if (entry == null) {
                layout.addNulls(count());
                lengths.writeIntLE(0);
            } else {
                lengths.writeIntLE(entry.remaining());
                if (entry.remaining() > data.maxWritableBytes()) {
                    var full = data;
                    data = PooledByteBufAllocator.DEFAULT
                            .directBuffer(2 * full.capacity())
                            .writeBytes(full);
                    full.release();
                }
                data.writeBytes(entry);
            }
        }

        int count() {
            return lengths.writerIndex() / Integer.BYTES;
        }

        boolean isPresent() {
            return layout.getNullsCount() < count();
        }

        BytesColumn.Builder layout() {
            return layout.setLengths(wrap(lengths));
        }

        void clear() {
            data.clear();
            lengths.clear();
            layout.clear();
        }
    }
}
