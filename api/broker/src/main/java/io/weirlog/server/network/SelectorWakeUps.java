package io.weirlog.server.network;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.ThreadAwareExecutor;
import java.io.IOException;
import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Netty's handler for Java's sockets, with cheap wake-ups. Each answer that waited for a sync needs one.
///
/// This class wakes the selector directly, and not at all while the loop runs its tasks.
///
/// No wake-up is lost. A sender queues its task before it reads `selecting`. The loop sets `selecting` before it looks
/// for tasks, and looks again whenever the selector returns.
final class SelectorWakeUps implements IoHandler {
    private final ThreadAwareExecutor loop;
    private final Selectors selectors = new Selectors();
    private final IoHandler sockets;
    private volatile boolean selecting;

    SelectorWakeUps(ThreadAwareExecutor loop) {
        this.loop = loop;
        this.sockets = NioIoHandler.newFactory(selectors).newHandler(loop);
    }

    @Override
    public int run(IoHandlerContext context) {
        selecting = true;
        try {
            return sockets.run(context);
        } finally {
            selecting = false;
        }
    }

    @Override
    public void wakeup() {
        if (selecting && !loop.isExecutorThread(Thread.currentThread())) {
            Objects.requireNonNull(selectors.newest).wakeup();
        }
    }

    @Override
    public void initialize() {
        sockets.initialize();
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        return sockets.register(handle);
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
        return sockets.isCompatible(type);
    }

    @Override
    public void prepareToDestroy() {
        sockets.prepareToDestroy();
    }

    @Override
    public void destroy() {
        sockets.destroy();
    }

    /// Remembers the handler's selector, which Netty keeps private and replaces if it fails.
    private static final class Selectors extends SelectorProvider {
        private volatile @Nullable Selector newest;

        @Override
        public AbstractSelector openSelector() throws IOException {
            var opened = provider().openSelector();
            newest = opened;
            return opened;
        }

        @Override
        public SocketChannel openSocketChannel() throws IOException {
            return provider().openSocketChannel();
        }

        @Override
        public ServerSocketChannel openServerSocketChannel() throws IOException {
            return provider().openServerSocketChannel();
        }

        @Override
        public DatagramChannel openDatagramChannel() throws IOException {
            return provider().openDatagramChannel();
        }

        @Override
        public DatagramChannel openDatagramChannel(ProtocolFamily family) throws IOException {
            return provider().openDatagramChannel(family);
        }

        @Override
        public Pipe openPipe() throws IOException {
            return provider().openPipe();
        }
    }
}
