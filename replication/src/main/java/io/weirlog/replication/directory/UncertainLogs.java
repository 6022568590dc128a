package io.weirlog.replication.directory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The logs that a start cannot locate: those found nowhere while a data directory is absent, and those found twice.
/// An empty log or the wrong copy must not lead, so such a replica opens only to follow another one (L10).
///
/// Logs are named as their directories are. Thread-safe.
public final class UncertainLogs {
    private static final int NAMED_MAX = 3;

    private AbsentDirectories absent;
    private boolean knowsMissing;
    private final Set<String> missing = new TreeSet<>();
    private final Set<String> doubled = new TreeSet<>();
    /// The directories of each log besides the one that [DataDirectories] would open.
    private final Map<String, List<Path>> copies = new TreeMap<>();

    UncertainLogs(AbsentDirectories absent) {
        this.absent = absent;
    }

    public synchronized void setAbsent(AbsentDirectories directories) {
        absent = directories;
    }

    synchronized boolean hasAbsentDirectory() {
        return !absent.giveUpCommands().isEmpty();
    }

    synchronized void foundNowhere(Set<String> names) {
        knowsMissing = true;
        if (hasAbsentDirectory()) {
            missing.addAll(names);
        }
    }

    synchronized void foundAgain(String name, Path copy) {
        doubled.add(name);
        copies.computeIfAbsent(name, _ -> new ArrayList<>()).add(copy);
    }

    public synchronized List<Path> copiesOf(String name) {
        return List.copyOf(copies.getOrDefault(name, List.of()));
    }

    /// Forgets a duplicate directory of a log. Returns false if the directory was not a duplicate.
    synchronized boolean dropCopy(String name, Path directory) {
        var known = copies.get(name);
        if (known == null || !known.remove(directory)) {
            return false;
        }
        if (known.isEmpty()) {
            copies.remove(name);
            doubled.remove(name);
        }
        return true;
    }

    /// Returns why the log in this directory may not be the replica's log.
    public synchronized Optional<String> doubtAbout(Path directory) {
        var name = String.valueOf(directory.getFileName());
        if (missing.contains(name)) {
            return Optional.of("its log may be in a missing data directory, "
                    + absent.giveUpCommands().keySet());
        }
        return doubled.contains(name)
                ? Optional.of("its log is both in " + directory + " and in " + copiesOf(name))
                : Optional.empty();
    }

    /// Clears the doubt about a log, because the replica has a log again or has left this broker.
    public synchronized void settle(String name) {
        missing.remove(name);
        doubled.remove(name);
    }

    /// Forgets the absent directories once no replica waits for them, as after an evacuation. Waits for a disk.
    public void forgetUnneeded() {
        takeUnneeded().forget().run();
    }

    private synchronized AbsentDirectories takeUnneeded() {
        if (!knowsMissing || !missing.isEmpty()) {
            return AbsentDirectories.NONE;
        }
        var unneeded = absent;
        absent = AbsentDirectories.NONE;
        return unneeded;
    }

    /// Returns the former entries of `data.dirs` that are absent, each with the cause if replicas wait for it.
    public synchronized Map<Path, Optional<String>> absentDirectories() {
        var cause = missing.isEmpty() ? Optional.<String>empty() : Optional.of(absence());
        var states = new TreeMap<Path, Optional<String>>();
        absent.giveUpCommands().keySet().forEach(path -> states.put(path, cause));
        return states;
    }

    private String absence() {
        return "it is empty or not in data.dirs, and may have held " + some(missing);
    }

    /// Describes each directory that keeps replicas offline.
    public synchronized List<DirectoryAdvice> problems() {
        var problems = new ArrayList<DirectoryAdvice>();
        if (!missing.isEmpty()) {
            absent.giveUpCommands()
                    .forEach((path, command) -> problems.add(new DirectoryAdvice(
                            path.toString(),
                            absence(),
                            "Put it back, or give its records up with `" + command + "`. Then restart the broker.")));
        }
        var byFolder = new TreeMap<Path, List<String>>();
        for (var name : doubled) {
            for (var copy : copiesOf(name)) {
                byFolder.computeIfAbsent(StorageFailures.folderOf(copy), _ -> new ArrayList<>())
                        .add(name);
            }
        }
        byFolder.forEach((folder, names) -> problems.add(new DirectoryAdvice(
                folder.toString(),
                "another data directory also has a log of " + some(names),
                "Stop the broker, run `weirlog disk set-aside PATH` for each unwanted copy, and start the broker.")));
        return problems;
    }

    private static String some(Collection<String> names) {
        return String.join(", ", names.stream().limit(NAMED_MAX).toList())
                + (names.size() > NAMED_MAX ? " and " + (names.size() - NAMED_MAX) + " more" : "");
    }
}
