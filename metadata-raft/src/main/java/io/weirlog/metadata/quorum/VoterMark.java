package io.weirlog.metadata.quorum;

import io.weirlog.common.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Empty files in a metadata directory that keep its voter from starting with these metadata.
public enum VoterMark {
    /// `force-single` has begun to change the directory, and has not finished.
    FORCING("force-single.unfinished"),
    /// The cluster has continued with another history.
    SUPERSEDED("superseded");

    private final String fileName;

    VoterMark(String fileName) {
        this.fileName = fileName;
    }

    public Path fileIn(Path directory) {
        return directory.resolve(fileName);
    }

    public boolean isIn(Path directory) {
        return Files.exists(fileIn(directory));
    }

    public void set(Path directory) throws IOException {
        AtomicFile.write(fileIn(directory), new byte[0]);
    }

    public void clear(Path directory) throws IOException {
        Files.delete(fileIn(directory));
        AtomicFile.syncDirectory(directory);
    }
}
