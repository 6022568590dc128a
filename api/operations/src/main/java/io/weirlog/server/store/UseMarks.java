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
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The marks `<folder>/restored-by/<other folder>` of the clusters that read a folder's objects. Every method blocks.
///
/// A mark protects the objects below a version from all sweeps. It holds that version twice, which reveals damage. A
/// mark with other content, such as one of version 0.3.0, protects all objects.
///
/// The user's own folder has a copy, `<other folder>/restored-from/<folder>`, so one lost object costs no protection.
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

    /// Writes a mark that protects at least as much as the others: `user` may have restored from their clusters.
    public void put(String user, long versionsEnd) throws IOException {
        var content = content(
                probe(List.of()).values().stream().reduce(Math.max(versionsEnd, versionsEnd(List.of())), Math::max));
        store.put(key(user), content);
        store.put(copyKey(user), content);
    }

    private static ObjectStore.Body content(long end) {
        return OwnerNotes.text(end == Long.MAX_VALUE ? "all" : end + " " + end);
    }

    /// The copy is deleted first, so that [#renew] does not bring the mark back.
    public void release(String user) throws IOException {
        store.delete(copyKey(user));
        store.delete(key(user));
    }

    /// Writes a lost mark again from its copy, and returns whether the mark exists now.
    public boolean renew(String user) throws IOException {
        if (read(key(user), 0) > 0) {
            return true;
        }
        long end = readCopy(user);
        if (end > 0) {
            store.put(key(user), content(end));
        }
        return end > 0;
    }

    /// Whether this cluster's mark or its copy exists.
    public boolean has(String user) throws IOException {
        return read(key(user), 0) > 0 || readCopy(user) > 0;
    }

    /// Returns the [#users], and those whose mark is lost or not listed.
    public List<String> allUsers() throws IOException {
        var all = new TreeSet<>(users());
        all.addAll(probe(all).keySet());
        return List.copyOf(all);
    }

    /// Returns the first version that no mark protects, apart from the marks of the `ignored` clusters.
    public long versionsEnd(Collection<String> ignored) throws IOException {
        long end = 0;
        for (var user : users()) {
            end = ignored.contains(user) ? end : Math.max(end, read(key(user), Long.MAX_VALUE));
        }
        return end;
    }

    /// Asks for each cluster's mark and its copy by their keys, in case a listing omits them. Returns their versions.
    public SortedMap<String, Long> probe(Collection<String> ignored) throws IOException {
        var found = new TreeMap<String, Long>();
        store.forEachPage("", page -> {
            for (var other : page.folders()) {
                var user = other.substring(0, other.length() - 1);
                if (ObjectKeys.isValidFolder(other) && !user.equals(folder) && !ignored.contains(user)) {
                    found.put(user, Math.max(read(key(user), 0), readCopy(user)));
                }
            }
        });
        found.values().removeIf(end -> end == 0);
        return found;
    }

    /// Treats a refused read as a missing copy, because the store may have foreign folders that brokers cannot read.
    private long readCopy(String user) throws IOException {
        try {
            return read(copyKey(user), 0);
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.REFUSED) {
                throw e;
            }
            return 0;
        }
    }

    private String copyKey(String user) {
        return user + "/restored-from/" + folder;
    }

    private long read(String key, long ifMissing) throws IOException {
        try {
            var content = CONTENT.matcher(new String(store.readAll(key, BYTES_MAX), StandardCharsets.UTF_8));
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
