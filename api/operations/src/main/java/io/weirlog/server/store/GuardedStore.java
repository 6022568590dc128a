package io.weirlog.server.store;

import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.regex.Pattern;

/// Refuses to use a store that lacks the cluster's marker. Otherwise a leader would commit objects that no other broker
/// can read, and all replicas would delete their copies.
///
/// @param owner guards writes and deletions
/// @param verifiesEachTime true for a folder, which can be unmounted at any time and is cheap to check
public record GuardedStore(ObjectStore store, ClusterMarker marker, Owner owner, boolean verifiesEachTime)
        implements ObjectStore {
    private static final Pattern UPLOAD = Pattern.compile("[^/]+/(checkpoints|delayed|schemas|topics)/");

    @FunctionalInterface
    public interface Owner {
        /// Fails unless this history of the metadata owns the cluster's folder (A8).
        void require() throws IOException;
    }

    @Override
    public void put(String key, Body body) throws IOException {
        requireOwner();
        if (UPLOAD.matcher(key).lookingAt() && !key.startsWith(marker.folder() + "/")) {
            // A checkpoint that began before the folder changed would become the other history's newest checkpoint.
            throw new StoreException(StoreException.Kind.RETRIABLE, "the cluster has moved to another folder");
        }
        store.put(key, body);
    }

    @Override
    public void delete(String key) throws IOException {
        requireOwner();
        if (UPLOAD.matcher(key).lookingAt() && !marker.allowsExpiry(key.substring(0, key.indexOf('/')))) {
            // A deletion that began before the move or recovery would remove another history's checkpoints.
            throw new StoreException(
                    StoreException.Kind.RETRIABLE, "the cluster has moved to another folder, or a recovery has opened");
        }
        store.delete(key);
    }

    @Override
    public long get(String key, long position, long bytesMax, OutputStream sink) throws IOException {
        try {
            return store.get(key, position, bytesMax, sink);
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.MISSING) {
                // Verify the marker, so that a wrong store is not mistaken for a lost object.
                marker.verifyForReading();
            }
            throw e;
        }
    }

    @Override
    public Page list(String folder, Optional<String> token) throws IOException {
        if (verifiesEachTime || !marker.isFound()) {
            marker.verifyForReading();
        }
        return store.list(folder, token);
    }

    private void requireOwner() throws IOException {
        owner.require();
        if (verifiesEachTime || !marker.isFound()) {
            marker.verify();
        }
    }
}
