package io.weirlog.server.store;

import io.weirlog.log.store.ObjectKeys;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The marks `<folder>/restored-by/<other folder>` of the clusters that read a folder's objects. Every method blocks.
///
/// A mark protects the objects below a version from all sweeps. It holds that version twice, which reveals damage. A
/// mark with other content, such as one of version 0.3.0, protects all objects.
public record UseMarks(ObjectStore store, String folder) {
    private static final Pattern CONTENT = Pattern.compile("(\\d{1,18}) \\1\n");
    private static final int BYTES_MAX = 4096;

    public List<String> users() throws IOException {
        var users = new ArrayList<String>();
        var marks = key("");
        store.forEachPage(
                marks,
                page -> page.objects().forEach(mark -> users.add(mark.key().substring(marks.length()))));
        return users.stream().sorted().toList();
    }

    /// The mark protects at least as much as the existing ones, because the user may have restored from their clusters.
    public void put(String user, long versionsEnd) throws IOException {
        long end = Math.max(versionsEnd, versionsEnd(List.of()));
        store.put(key(user), OwnerNotes.text(end == Long.MAX_VALUE ? "all" : end + " " + end));
    }

    public void release(String user) throws IOException {
        store.delete(key(user));
    }

    /// Returns the first version that no mark protects, apart from the marks of the `ignored` clusters.
    public long versionsEnd(Collection<String> ignored) throws IOException {
        long end = 0;
        for (var user : users()) {
            end = ignored.contains(user) ? end : Math.max(end, read(user, Long.MAX_VALUE));
        }
        return end;
    }

    /// Asks for the mark of each cluster in the store by its key, in case a listing omits it. Returns their versions.
    public SortedMap<String, Long> probe(Collection<String> ignored) throws IOException {
        var found = new TreeMap<String, Long>();
        store.forEachPage("", page -> {
            for (var other : page.folders()) {
                var user = other.substring(0, other.length() - 1);
                if (ObjectKeys.isValidFolder(other) && !ignored.contains(user)) {
                    found.put(user, read(user, 0));
                }
            }
        });
        found.values().removeIf(end -> end == 0);
        return found;
    }

    private long read(String user, long ifMissing) throws IOException {
        try {
            var content = CONTENT.matcher(new String(store.readAll(key(user), BYTES_MAX), StandardCharsets.UTF_8));
            return content.matches() ? Long.parseLong(content.group(1)) : Long.MAX_VALUE;
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.MISSING) {
                throw e;
            }
            return ifMissing;
        }
    }

    private String key(String user) {
        return folder + "/restored-by/" + user;
    }
}
