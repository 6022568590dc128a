package io.weirlog.server.network;

import io.weirlog.log.LogSlice;
import io.weirlog.wire.Payload;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// A slice of a log on its way to a reader: the transport drains it straight from the file.
public record SlicePayload(LogSlice slice) implements Payload {
    @Override
    public int length() {
        return slice.length();
    }

    @Override
    public boolean isEmpty() {
        return slice.length() == 0;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        if (!OutboundMessage.add(slice)) {
            slice.writeTo(out);
        }
    }

    @Override
    public void copyTo(ByteBuffer target) throws IOException {
        slice.copyTo(target);
    }

    @Override
    public void close() {
        slice.close();
    }
}
