package io.weirlog.replication.link;

import java.util.List;

/// This broker's half of a stream. Used by one thread at a time. Messages sent after the stream has ended are dropped.
public interface Outbound<M> {
    /// Sends the messages in order. Messages of the same kind for several partitions may be combined.
    void send(List<M> messages);

    /// Ends the stream, and sends the reason to the other broker.
    void close(String why);
}
