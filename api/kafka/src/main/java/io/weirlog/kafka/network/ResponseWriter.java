package io.weirlog.kafka.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ReferenceCountUtil;
import io.weirlog.kafka.api.JoinedRecords;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.SliceRecords;
import io.weirlog.server.network.SliceRegion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Encodes a response into parts that a connection writes in order. Log slices are separate parts, so their records
/// bypass the heap.
final class ResponseWriter implements Writable {
    private final boolean tls;
    private final ByteBuf fields;
    private final List<Object> parts = new ArrayList<>(1);
    /// The position in `fields` at which the next part begins.
    private int cutAt;

    private ResponseWriter(ByteBufAllocator buffers, boolean tls, int fieldBytes) {
        this.tls = tls;
        this.fields = buffers.directBuffer(fieldBytes, fieldBytes);
    }

    /// An encoded response.
    ///
    /// @param parts buffers, file regions or chunked inputs, to be written one after the other
    /// @param bytes the size of all parts
    record Encoded(List<Object> parts, int bytes) {
        /// Releases a response that will not be sent.
        void release() {
            ResponseWriter.release(parts);
        }
    }

    /// @param tls whether the connection encrypts what it writes
    static Encoded write(
            ByteBufAllocator buffers,
            boolean tls,
            ResponseHeaderData header,
            short headerVersion,
            Reply.Body body,
            short version) {
        var cache = new ObjectSerializationCache();
        var size = new MessageSizeAccumulator();
        header.addSize(size, cache, headerVersion);
        body.message().addSize(size, cache, version);
        var fieldBytes = Integer.BYTES + size.totalSize();
        for (var slice : body.slices()) {
            fieldBytes -= slice.length();
        }
        var writer = new ResponseWriter(buffers, tls, fieldBytes);
        try {
            writer.writeInt(size.totalSize());
            header.write(writer, cache, headerVersion);
            body.message().write(writer, cache, version);
            writer.cut();
            return new Encoded(writer.parts, Integer.BYTES + size.totalSize());
        } catch (RuntimeException | Error e) {
            release(writer.parts);
            throw e;
        } finally {
            writer.fields.release();
        }
    }

    /// A message without a header.
    static Encoded bare(ByteBufAllocator buffers, byte[] message) {
        var bytes = Integer.BYTES + message.length;
        var buffer = buffers.directBuffer(bytes, bytes).writeInt(message.length).writeBytes(message);
        return new Encoded(List.of(buffer), bytes);
    }

    private static void release(List<Object> parts) {
        for (var part : parts) {
            if (part instanceof SliceChunks chunks) {
                chunks.close();
            } else {
                ReferenceCountUtil.release(part);
            }
        }
    }

    private void cut() {
        var end = fields.writerIndex();
        if (end > cutAt) {
            parts.add(fields.retainedSlice(cutAt, end - cutAt));
            cutAt = end;
        }
    }

    @Override
    public void writeRecords(BaseRecords records) {
        switch (records) {
            case SliceRecords(var slice) -> {
                cut();
                parts.add(tls ? new SliceChunks(slice) : new SliceRegion(slice));
            }
            // Records in memory are small, so copying them again is cheaper than writing a separate part.
            case MemoryRecords memory -> fields.writeBytes(memory.buffer());
            case JoinedRecords(var joined) -> joined.forEach(this::writeRecords);
            default -> throw new IllegalArgumentException("records of an unknown kind: " + records.getClass());
        }
    }

    @Override
    public void writeByteBuffer(ByteBuffer bytes) {
        fields.writeBytes(bytes.duplicate());
    }

    @Override
    public void writeByte(byte value) {
        fields.writeByte(value);
    }

    @Override
    public void writeShort(short value) {
        fields.writeShort(value);
    }

    @Override
    public void writeInt(int value) {
        fields.writeInt(value);
    }

    @Override
    public void writeLong(long value) {
        fields.writeLong(value);
    }

    @Override
    public void writeDouble(double value) {
        fields.writeDouble(value);
    }

    @Override
    public void writeByteArray(byte[] value) {
        fields.writeBytes(value);
    }

    @Override
    public void writeUnsignedVarint(int value) {
        var rest = value;
        while ((rest & ~0x7f) != 0) {
            fields.writeByte((rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        fields.writeByte(rest);
    }

    @Override
    public void writeVarint(int value) {
        writeUnsignedVarint((value << 1) ^ (value >> 31));
    }

    @Override
    public void writeVarlong(long value) {
        var rest = (value << 1) ^ (value >> 63);
        while ((rest & ~0x7fL) != 0) {
            fields.writeByte(((int) rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        fields.writeByte((int) rest);
    }
}
