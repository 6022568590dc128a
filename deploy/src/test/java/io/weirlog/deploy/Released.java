package io.weirlog.deploy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The released versions, oldest first. The data of each must open, and the programs of the latest must work. A release
/// is built from the repository's history when a test first asks for its program, and kept for later runs. Such tests
/// are long ones, and say `@Needs(Tool.RELEASED_VERSION)`.
public enum Released {
    V0_1_0("0.1.0", 1, "ea31cc417fc996dcd1271a1b05b0cd9d1f086dca"),
    V0_2_0("0.2.0", 2, "75b2a80d09fa4b8a27bb8a427fca66be75dbca12"),
    V0_3_0("0.3.0", 3, "18fa311e0c9982af037424e65bcfb9c5d96b9009"),
    V0_4_0("0.4.0", 4, "2d9a0591668b5c615719af697fee3b23f371b4cb"),
    V0_5_0("0.5.0", 5, "59c89e29c4b02e728f7a27e9a247de42d2b801ec"),
    V0_6_0("0.6.0", 6, "8605b8c69554fc4195d66f3ac9edb497b11e5cf4");

    /// The release that works in one cluster with this version.
    public static final Released LATEST = V0_6_0;

    private static final long BUILD_SECONDS = TimeUnit.MINUTES.toSeconds(20);

    private final String version;
    private final int featureLevel;
    private final String commit;

    Released(String version, int featureLevel, String commit) {
        this.version = version;
        this.featureLevel = featureLevel;
        this.commit = commit;
    }

    public String version() {
        return version;
    }

    /// The highest level that it supports.
    public int featureLevel() {
        return featureLevel;
    }

    public boolean isAtLeast(Released other) {
        return compareTo(other) >= 0;
    }

    String commit() {
        return commit;
    }

    /// The folder with the data and the answers that are kept of it.
    public Path kept() {
        return Repository.ROOT.resolve("deploy/src/test/resources/released").resolve(version);
    }

    /// Whether this run writes those anew: `-Dweirlog.released.data=anew`. Older releases keep theirs.
    public boolean isKeptAnew() {
        return this == LATEST && "anew".equals(System.getProperty("weirlog.released.data"));
    }

    /// Copies one of its folders from the history to the same path below `target`, and returns that. Builds nothing.
    public Path extract(String path, Path target) throws InterruptedException {
        var archive = target.resolve("files.tar");
        for (var command : List.of(
                List.of("git", "archive", "--output", archive.toString(), commit, "--", path),
                List.of("tar", "-x", "-f", archive.toString(), "-C", target.toString()))) {
            try (var run = Run.of(new ProcessBuilder(command).directory(Repository.ROOT.toFile()))) {
                run.success();
            }
        }
        return target.resolve(path);
    }

    /// The words before `./weirlog` that make it run this release. Its few starts in a test do not repay a training.
    public List<String> prefix() throws InterruptedException {
        return List.of("env", "WEIRLOG_HOME=" + home(), "WEIRLOG_TRAIN=off");
    }

    /// The folder to run it from, laid out as `deploy/target/weirlog`.
    public Path home() throws InterruptedException {
        return files().resolve("deploy/target/weirlog");
    }

    /// Its files as they were in the repository, without the tests, after its build.
    public Path files() throws InterruptedException {
        var folder = Repository.ROOT.resolve("deploy/target/released-" + commit.substring(0, 7));
        if (!Files.exists(folder)) {
            buildAlone(commit, folder);
        }
        return folder;
    }

    /// Another test, or another run of the tests, may want a release at the same time.
    private static synchronized void buildAlone(String commit, Path folder) throws InterruptedException {
        var lock = folder.resolveSibling("released.lock");
        try (var file = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var _ = file.lock()) {
            if (!Files.exists(folder)) {
                build(commit, folder);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void build(String commit, Path folder) throws InterruptedException {
        var command = new ArrayList<>(List.of("deploy/src/test/released/build", commit, folder.toString()));
        // Surefire says which one the build around it uses.
        var repository = System.getProperty("localRepository", System.getProperty("maven.repo.local"));
        if (repository != null) {
            command.add("-Dmaven.repo.local=" + repository);
        }
        try (var run = Run.of(new ProcessBuilder(command).directory(Repository.ROOT.toFile()))) {
            if (run.exitCode(BUILD_SECONDS) != 0) {
                throw new IllegalStateException("the release " + commit + " does not build:\n" + run.output());
            }
        }
    }
}
