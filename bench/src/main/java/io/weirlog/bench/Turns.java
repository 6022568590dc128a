package io.weirlog.bench;

import java.time.Duration;
import java.util.Map;

/// One contender's client, which runs loads by their names. Only the JDK's types pass this interface, so the client
/// may be that of another version.
public interface Turns extends AutoCloseable {
    /// Runs a load once, and returns its figures by their names.
    ///
    /// @param seed gives all contenders of a round the same random moments
    Map<String, Double> take(String load, Duration length, long seed) throws Exception;

    @Override
    void close();
}
