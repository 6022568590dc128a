package io.weirlog.metadata.ratis;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/// The file in which Ratis keeps a voter's term and vote, accessed without a running Raft.
///
/// @param current Ratis' directory of the log
public record VotesFile(Path current) {
    private static final String NAME = "raft-meta";
    private static final String TERM = "term=";

    /// Returns nothing if the file is missing or damaged.
    public OptionalLong term() throws IOException {
        var file = current.resolve(NAME);
        if (!Files.exists(file)) {
            return OptionalLong.empty();
        }
        return Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.matches(TERM + "[0-9]{1,18}"))
                .mapToLong(line -> Long.parseLong(line.substring(TERM.length())))
                .findFirst();
    }

    /// Begins a later term, without a vote.
    public void begin(long term) throws IOException {
        FormerWrites.write(
                current.resolve(NAME), (TERM + term + "\nvotedFor=\n").getBytes(StandardCharsets.ISO_8859_1));
    }
}
