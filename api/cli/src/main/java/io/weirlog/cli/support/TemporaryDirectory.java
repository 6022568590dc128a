package io.weirlog.cli.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/// A directory that is deleted when it is closed, or when a signal ends the process.
public final class TemporaryDirectory implements AutoCloseable {
    private final Path path;
    private final ShutdownHook hook;

    public TemporaryDirectory() throws IOException {
        path = Files.createTempDirectory("weirlog-");
        hook = new ShutdownHook("weirlog-clean-up", this::deleteAtExit);
    }

    public Path path() {
        return path;
    }

    @Override
    public void close() throws IOException {
        delete();
        hook.close();
    }

    private void deleteAtExit() {
        try {
            delete();
        } catch (IOException inUse) {
            throw new UncheckedIOException(inUse);
        }
    }

    private void delete() throws IOException {
        if (!Files.exists(path)) {
            return;
        }
        Files.walkFileTree(path, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE; // The file was deleted concurrently.
                }
                throw failure;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failure) throws IOException {
                Files.deleteIfExists(folder);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
