package io.weirlog.testing;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipFile;

/// Reads the files that a node of release 0.3.0 has written, from the data that `KeptDataTest` starts on.
public final class KeptFiles {
    private static final String ARCHIVE = "deploy/src/test/resources/released/0.3.0/nodes-1.zip";

    /// The journal has only zeros after this.
    private static final int FILE_BYTES_MAX = 1 << 20;

    private KeptFiles() {}

    /// Returns the contents of the files that are not empty and whose paths match a regular expression.
    public static List<byte[]> matching(String path) throws IOException {
        var root = Path.of("").toAbsolutePath();
        while (!Files.exists(root.resolve(ARCHIVE))) {
            root = Objects.requireNonNull(root.getParent(), ARCHIVE);
        }
        var contents = new ArrayList<byte[]>();
        try (var zip = new ZipFile(root.resolve(ARCHIVE).toFile())) {
            for (var entry : Collections.list(zip.entries())) {
                if (entry.getSize() > 0 && entry.getName().matches(path)) {
                    contents.add(zip.getInputStream(entry).readNBytes(FILE_BYTES_MAX));
                }
            }
        }
        assertFalse(contents.isEmpty(), "no kept file matches " + path);
        return contents;
    }
}
