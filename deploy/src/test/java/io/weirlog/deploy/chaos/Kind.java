package io.weirlog.deploy.chaos;

import io.weirlog.deploy.Tool;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A kind of fault or operation.
sealed interface Kind permits Fault, Operation {
    String name();

    /// Returns the tools without which a machine cannot run it.
    List<Tool> needs();

    default String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    static List<Kind> all() {
        return Stream.<Kind>concat(Stream.of(Fault.values()), Stream.of(Operation.values()))
                .toList();
    }
}
