package io.weirlog.server.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets the network read the rest of a large frame right into the frame's own memory: so a large batch is not copied
/// between the socket and the log.
public final class FrameMemory implements RecvByteBufAllocator {
    /// A smaller remainder goes into an ordinary buffer, so that the same read also gets the data after the frame.
    private static final int READ_BYTES_MIN = 32 << 10;

    private final RecvByteBufAllocator usual;
    private final Supplier<@Nullable ByteBuf> begun;

    /// @param usual the allocator for all other reads
    /// @param begun the frame that is arriving, whose rest is what the network reads next; null if there is none
    public FrameMemory(RecvByteBufAllocator usual, Supplier<@Nullable ByteBuf> begun) {
        this.usual = usual;
        this.begun = begun;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new Memory((ExtendedHandle) usual.newHandle());
    }

    private final class Memory extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle usual;

        Memory(ExtendedHandle usual) {
            super(usual);
            this.usual = usual;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            var frame = begun.get();
            return frame != null && frame.writableBytes() >= READ_BYTES_MIN
                    ? frame.retain()
                    : super.allocate(allocator);
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return usual.continueReading(mayHaveMore);
        }
    }
}
