package io.weirlog.log.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits how many reopenable channels are open. Eviction approximates LRU with a second chance: the oldest channel is
/// closed, unless it was used since the last check.
///
/// A channel with a call in flight is not chosen. Closing it would wait for that call, so a hung disk would block a
/// thread that opens a file on another disk. If all channels are in use, the limit is exceeded until a later opening.
public final class OpenChannels {
    private static final Logger LOG = LoggerFactory.getLogger(OpenChannels.class);

    private final int openMax;
    /// The open channels, in the order in which they were opened, or last found in use.
    private final Set<ReopenedChannel> open = new LinkedHashSet<>();

    public OpenChannels(int openMax) {
        this.openMax = openMax;
    }

    /// The caller must not hold a channel's lock, because this method locks other channels.
    void opened(ReopenedChannel channel) {
        for (var surplus : add(channel)) {
            try {
                surplus.closeForNow();
            } catch (IOException e) {
                LOG.warn("{}: cannot close", surplus, e);
            }
        }
    }

    private synchronized List<ReopenedChannel> add(ReopenedChannel channel) {
        open.add(channel);
        List<ReopenedChannel> surplus = new ArrayList<>();
        // At most two passes: the first clears the used flags, and only a concurrent use counts again.
        for (var looks = 2 * open.size(); open.size() > openMax && looks > 0; looks--) {
            var oldest = open.iterator().next();
            open.remove(oldest);
            if (oldest.wasUsed()) {
                open.add(oldest);
            } else {
                surplus.add(oldest);
            }
        }
        return surplus;
    }

    synchronized void closed(ReopenedChannel channel) {
        open.remove(channel);
    }

    public synchronized int count() {
        return open.size();
    }
}
