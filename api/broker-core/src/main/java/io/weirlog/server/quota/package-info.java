/// Client quotas. Begin with [Quotas]. [QuotaTable] selects a client's account, which is a `TokenBucket`.
/// [ConnectionQuotas] limits the connections of users.
///
/// The broker that a client is connected to charges it, because only that broker can delay it without buffering
/// records.
@NullMarked
package io.weirlog.server.quota;

import org.jspecify.annotations.NullMarked;
