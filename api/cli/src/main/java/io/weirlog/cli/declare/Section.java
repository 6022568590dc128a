package io.weirlog.cli.declare;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;

/// One kind of things in a file, such as its topics.
public interface Section {
    /// One thing as the file declares it.
    interface Declared {
        /// Adds the changes that the cluster needs, and makes none. All things are compared concurrently.
        void compare(Comparison comparison) throws CommandFailed;
    }

    /// Reads and checks one thing without a cluster. The result is unused if the file has a fault.
    Declared read(Entry entry) throws IOException, CommandFailed;

    /// Returns the cluster's things by name, in the form that [#read] accepts.
    ///
    /// @param omitted receives each thing that a file cannot express
    Map<String, Map<String, Object>> export(WeirlogClient client, Consumer<String> omitted) throws CommandFailed;
}
