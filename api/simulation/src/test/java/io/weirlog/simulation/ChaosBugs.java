package io.weirlog.simulation;

import io.weirlog.replication.core.Bug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/// The known bugs that `./check chaos --bug` puts into real nodes. One jar has the patched classes of them all, and
/// [BugInForce] says which of them acts.
final class ChaosBugs {
    /// The kinds of the chaos suite that show each bug.
    private static final Map<Bug, String> KINDS = new EnumMap<>(Map.of(
            Bug.UNSYNCED_COPY_JOINS, "POWER_CUT_AFTER_MOVE",
            Bug.ABSENT_DIRECTORY_TAKEN_FOR_EMPTY, "DISK_LEFT_OUT",
            Bug.TAIL_DELETED_WITH_TOPIC, "RESTORED_TOPIC",
            Bug.SWITCHED_OFF_BEFORE_DOWNLOAD, "RESTORED_TOPIC",
            Bug.SOUGHT_JOBS_UNCOUNTED, "TENDED_QUEUE",
            Bug.PAUSE_IGNORED, "TENDED_QUEUE",
            Bug.LARGE_JOB_STAYS_DYING, "TENDED_QUEUE"));

    private ChaosBugs() {}

    /// Takes a bug's name and the path of the jar. Writes the jar unless it exists, and prints the bug's kinds.
    static void main(String[] arguments) throws IOException {
        var bug = KINDS.keySet().stream()
                .filter(one -> one.name().equals(arguments[0]))
                .findFirst();
        if (bug.isEmpty()) {
            System.err.println("check: --bug takes one of " + KINDS.keySet());
            System.exit(2);
        }
        var jar = Path.of(arguments[1]);
        if (!Files.exists(jar)) {
            write(jar);
        }
        System.out.println(KINDS.get(bug.orElseThrow()));
    }

    /// Fails, and writes nothing, if a patch no longer applies.
    static void write(Path jar) throws IOException {
        var classes = new TreeMap<String, byte[]>();
        add(classes, Bug.class.getName());
        add(classes, BugInForce.class.getName());
        for (var bug : KINDS.keySet()) {
            for (var patch : BugPatches.of(bug)) {
                classes.put(patch.target(), patch.apply(add(classes, patch.target()), bug));
                if (patch instanceof Patch.Redirect redirect) {
                    add(classes, redirect.helperClass());
                }
            }
        }
        try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
            for (var one : classes.entrySet()) {
                out.putNextEntry(new JarEntry(Patch.fileOf(one.getKey())));
                out.write(one.getValue());
            }
        }
    }

    /// Returns the class with the patches that it has so far.
    private static byte[] add(Map<String, byte[]> classes, String name) throws IOException {
        var bytes = classes.get(name);
        if (bytes == null) {
            bytes = Patch.bytesOf(name);
            classes.put(name, bytes);
        }
        return bytes;
    }
}
