package io.weirlog.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A message on its way out: small protobuf heads, each followed by the payload that it announces. gRPC drains it
/// straight into its transport buffers.
final class FramedEncoder extends InputStream implements Drainable, KnownLength, EncodedMessage {
    private static final List<Payload> NO_PAYLOAD = List.of(Payload.NONE);

    /// The encoded bytes that precede each payload.
    private final byte[][] heads;
    private final List<Payload> payloads;
    private final Framed<?> owner;
    private int remaining;
    private @Nullable InputStream pulled;

    <M extends MessageLite> FramedEncoder(Framed<M> framed, FramedLayout<M> layout) throws IOException {
        owner = framed;
        payloads = framed.payloads().isEmpty() ? NO_PAYLOAD : framed.payloads();
        heads = new byte[payloads.size()][];
        if (layout.isFlat()) {
            heads[0] = head(framed.message(), 0, layout.payloadField(), framed.payload());
        } else if (framed.payloads().isEmpty()) {
            heads[0] = framed.message().toByteArray();
        } else {
            var parts = layout.parts().apply(framed.message());
            if (parts.size() != heads.length) {
                throw new IllegalArgumentException(parts.size() + " parts, " + heads.length + " payloads");
            }
            var partsBytes = 0;
            for (var i = 0; i < heads.length; i++) {
                heads[i] = head(parts.get(i), layout.partField(), layout.payloadField(), payloads.get(i));
                partsBytes += CodedOutputStream.computeMessageSize(layout.partField(), parts.get(i));
            }
            if (partsBytes < framed.message().getSerializedSize()) {
                heads[0] = afterOtherFields((Message) framed.message(), layout.partField(), heads[0]);
            }
        }
        for (var i = 0; i < heads.length; i++) {
            remaining = Math.addExact(
                    remaining, Math.addExact(heads[i].length, payloads.get(i).length()));
        }
    }

    /// Puts the message's fields other than its parts before the first head.
    private static byte[] afterOtherFields(Message message, int partField, byte[] head) {
        var parts = message.getDescriptorForType().findFieldByNumber(partField);
        var others = message.toBuilder().clearField(parts).build().toByteArray();
        return ByteBuffer.allocate(others.length + head.length)
                .put(others)
                .put(head)
                .array();
    }

    /// Encodes a part up to and including its payload's tag and length.
    private static byte[] head(MessageLite part, int partField, int payloadField, Payload payload) throws IOException {
        var partBytes = part.getSerializedSize();
        var announceBytes = payload.isEmpty()
                ? 0
                : CodedOutputStream.computeTagSize(payloadField)
                        + CodedOutputStream.computeUInt32SizeNoTag(payload.length());
        var innerBytes = partBytes + announceBytes + payload.length();
        var wrapBytes = partField == 0
                ? 0
                : CodedOutputStream.computeTagSize(partField) + CodedOutputStream.computeUInt32SizeNoTag(innerBytes);
        var head = new byte[wrapBytes + partBytes + announceBytes];
        var out = CodedOutputStream.newInstance(head);
        if (partField != 0) {
            out.writeTag(partField, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(innerBytes);
        }
        part.writeTo(out);
        if (!payload.isEmpty()) {
            out.writeTag(payloadField, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(payload.length());
        }
        out.checkNoSpaceLeft();
        return head;
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
        if (pulled != null) {
            var drained = (int) pulled.transferTo(target);
            remaining -= drained;
            return drained;
        }
        var drained = remaining;
        for (var i = 0; i < heads.length; i++) {
            target.write(heads[i]);
            if (!payloads.get(i).isEmpty()) {
                payloads.get(i).writeTo(target);
            }
        }
        remaining = 0;
        return drained;
    }

    @Override
    public int length() {
        return remaining;
    }

    @Override
    public void copyTo(ByteBuffer target) throws IOException {
        for (var i = 0; i < heads.length; i++) {
            target.put(heads[i]);
            if (!payloads.get(i).isEmpty()) {
                payloads.get(i).copyTo(target);
            }
        }
    }

    @Override
    public int available() {
        return remaining;
    }

    @Override
    public int read() throws IOException {
        var value = pull().read();
        remaining -= value < 0 ? 0 : 1;
        return value;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        var count = pull().read(target, offset, length);
        remaining -= Math.max(count, 0);
        return count;
    }

    /// Copies the message once, for transports that read the stream instead of draining it, as message compression
    /// does.
    private InputStream pull() throws IOException {
        if (pulled == null) {
            var bytes = new ByteArrayOutputStream(remaining);
            var total = drainTo(bytes);
            remaining = total;
            pulled = new ByteArrayInputStream(bytes.toByteArray());
        }
        return pulled;
    }

    @Override
    public void close() {
        owner.close();
    }
}
