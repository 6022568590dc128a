package io.weirlog.deploy.chaos;

import io.weirlog.deploy.Released;
import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The unpacked tarballs of a run. A variant is today's tarball with other jars, because a tarball takes minutes to
/// build. So the latest release runs under today's unit.
///
/// @param first founds the cluster
/// @param current is installed by all later steps
record Programs(Path first, Path current) {
    /// The known bug that the nodes run with; empty for none. `.ci/chaos` prepares their classes.
    static final String BUG = System.getProperty("weirlog.bug", "");

    /// The arguments are the tarball's folder, the variant's folder, and its jars. The cache for fast starts would not
    /// fit those.
    private static final String VARIANT = """
            from=$1 to=$2
            shift 2
            mkdir -p "$to/lib"
            cp -a "$from/bin" "$from/install" "$from/native" "$from/runtime" "$from/share" "$to"
            cp "$from/lib/jvm-options.sh" "$@" "$to/lib"
            for jar; do echo "${jar##*/}"; done >"$to/lib/class-path"
            chmod -R a+rX "$to"
            """;

    static Programs prepare(Path tarball, Path folder, boolean beginsWithRelease)
            throws IOException, InterruptedException {
        var current = tarball;
        if (!BUG.isEmpty()) {
            var patched = Stream.of(Path.of(System.getProperty("weirlog.bug.jar")));
            current = variant(tarball, folder.resolve("weirlog-with-bugs"), Stream.concat(patched, jars(tarball)));
        }
        if (!beginsWithRelease) {
            return new Programs(current, current);
        }
        var release = folder.resolve("weirlog-" + Released.LATEST.version());
        return new Programs(variant(tarball, release, jars(Released.LATEST.home())), current);
    }

    private static Stream<Path> jars(Path home) throws IOException {
        try (var files = Files.list(home.resolve("lib"))) {
            return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList().stream();
        }
    }

    private static Path variant(Path tarball, Path target, Stream<Path> jars) throws InterruptedException {
        Hosts.run(Stream.concat(Stream.of("sh", "-ec", VARIANT, "sh", tarball, target), jars)
                .toArray());
        return target;
    }

    /// Returns the mounts that put the programs where `install` would copy them.
    List<String> mounts() {
        return Stream.of(first, current)
                .distinct()
                .map(program -> program + ":" + onMachines(program) + ":ro")
                .toList();
    }

    /// Returns the path of a program's `install` on the machines.
    static String installer(Path program) {
        return onMachines(program) + "/install";
    }

    private static String onMachines(Path program) {
        return "/opt/" + program.getFileName().toString().replaceAll("-linux-.*", "");
    }

    /// Runs the first program's `cluster init`, so that later steps work on a folder of that version.
    void foundCluster(Path clusterFolder, List<String> arguments) throws InterruptedException {
        var builder = new ProcessBuilder(first + "/bin/weirlog", "cluster", "init", "--out", clusterFolder.toString());
        builder.command().addAll(arguments);
        try (var run = Run.of(builder)) {
            run.success();
        }
    }
}
