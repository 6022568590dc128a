package io.weirlog.replication.link;

/// The present silence of the stream from a leader's broker.
///
/// @param millis the time since the stream last worked; 0 unless it is silent now for longer than a sound stream is
/// @param repeated whether the stream is the successor of one that was given up for its silence
public record StreamSilence(long millis, boolean repeated) {
    public static final StreamSilence NONE = new StreamSilence(0, false);

    /// Returns the time that counts against the link. A new stream mends a single silence.
    public long repeatedMillis() {
        return repeated ? millis : 0;
    }
}
