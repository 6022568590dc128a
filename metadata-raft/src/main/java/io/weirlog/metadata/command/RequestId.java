package io.weirlog.metadata.command;

import java.util.OptionalLong;
import java.util.UUID;

/// The idempotency key of a metadata command. The proposer generates it once and keeps it across retries, so that a
/// retry gets the original reply and is not applied again.
///
/// @param owner a hash of the name of the user who chose the value; empty for a node or a client without a login
public record RequestId(UUID value, OptionalLong owner) {
    public RequestId(UUID value) {
        this(value, OptionalLong.empty());
    }

    public RequestId withoutOwner() {
        return new RequestId(value);
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
