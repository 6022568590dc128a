package io.weirlog.log.storage;

import java.io.IOException;

/// An operation on files or on an object store.
@FunctionalInterface
public interface IoAction {
    void run() throws IOException;
}
