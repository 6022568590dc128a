package io.weirlog.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// Copies and deletes folders with all their contents.
public final class Folders {
    private Folders() {}

    /// Keeps the times and permissions, as a backup does.
    public static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /// Copies a folder that is being written to, and leaves out the files that vanish meanwhile.
    public static void copyLive(Path from, Path to) throws IOException {
        Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
        if (!Files.isDirectory(to)) {
            return;
        }
        try (var files = Files.list(from)) {
            for (var file : files.toList()) {
                try {
                    copyLive(file, to.resolve(file.getFileName()));
                } catch (NoSuchFileException _) {
                    // A temporary file was renamed or deleted after the listing.
                }
            }
        }
    }

    public static void delete(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            for (var file : files.toList().reversed()) {
                Files.delete(file);
            }
        }
    }
}
