package io.weirlog.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;

/// The folders of clusters.
public final class Folders {
    private static final int ATTEMPTS_MAX = 50;
    private static final int GONE_SECONDS_MAX = 120;
    private static final long LOOK_AGAIN_MILLIS = 100;

    private Folders() {}

    /// Waits until the nodes have deleted all partitions of a topic.
    public static void awaitGone(Path folder, String topic) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(GONE_SECONDS_MAX);
        while (mayHave(folder, topic)) {
            if (System.nanoTime() > deadline) {
                throw new IOException("the files of " + topic + " are still there after " + GONE_SECONDS_MAX + " s");
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_AGAIN_MILLIS);
        }
    }

    private static boolean mayHave(Path folder, String topic) throws IOException {
        try (var paths = Files.walk(folder)) {
            return paths.anyMatch(path -> String.valueOf(path.getFileName()).startsWith(topic + "-"));
        } catch (UncheckedIOException e) {
            return true; // Something was deleted while it looked.
        }
    }

    /// Deletes all of it. A process that is about to end may still write there for a moment.
    public static void delete(Path folder) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try (var paths = Files.walk(folder)) {
                for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(path);
                }
                return;
            } catch (NoSuchFileException e) {
                return;
            } catch (IOException | UncheckedIOException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(LOOK_AGAIN_MILLIS);
            }
        }
    }
}
