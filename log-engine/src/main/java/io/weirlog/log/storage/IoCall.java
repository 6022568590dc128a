package io.weirlog.log.storage;

import java.io.IOException;

/// An [IoAction] with a result.
@FunctionalInterface
public interface IoCall<T> {
    T run() throws IOException;
}
