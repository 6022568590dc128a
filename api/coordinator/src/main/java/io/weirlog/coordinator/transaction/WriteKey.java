package io.weirlog.coordinator.transaction;

import java.util.UUID;

/// Names a request that is written as a whole.
///
/// @param request the id that its client has chosen
/// @param contentHash tells another request under the same id
public record WriteKey(UUID request, long contentHash) {}
