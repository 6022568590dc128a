package io.weirlog.server.coordinator;

/// The outcome of a request to one of this broker's coordinators.
///
/// @param <R> the reply type
public sealed interface Answer<R> {
    /// The coordinator's reply, which may be a refusal. The records that it depends on are committed.
    record Given<R>(R reply) implements Answer<R> {}

    /// This broker is not the coordinator: ask the partition's leader. If it was the coordinator when the request
    /// arrived, the request may have taken effect.
    record NotCoordinator<R>() implements Answer<R> {}
}
