package io.weirlog.server.node;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The resources of one owner, which close in the reverse order of their opening.
public final class ResourceStack implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ResourceStack.class);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private boolean closed;

    /// Adds the resource and returns it. After [#close], the resource is closed at once.
    public synchronized <T extends AutoCloseable> T opened(T part) {
        if (closed) {
            close(part);
        } else {
            open.push(part);
        }
        return part;
    }

    /// Closes all resources, even if some fail to close.
    @Override
    public synchronized void close() {
        closed = true;
        while (!open.isEmpty()) {
            close(open.pop());
        }
    }

    private static void close(AutoCloseable part) {
        try {
            part.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.error("closing {} failed", part.getClass().getSimpleName(), e);
        }
    }
}
