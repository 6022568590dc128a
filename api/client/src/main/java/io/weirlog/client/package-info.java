/// The Java client of Weirlog: write with a [io.weirlog.client.Producer], read with a [io.weirlog.client.Consumer],
/// manage topics with the [io.weirlog.client.Admin]; all three come from a [io.weirlog.client.WeirlogClient].
///
/// ```
/// try (var client = WeirlogClient.connect("127.0.0.1:7171"); var producer = client.producer()) {
///     producer.send("greetings", "hello").join();
/// }
/// ```
///
/// Offsets are plain `long` values and never negative, because a wrapper type would cost an allocation per record. Only
/// keys, values and header values are `@Nullable`, because the record format allows null for them.
///
/// The package is flat so that its internals need not be public. The implementation of each public type:
///
/// | Public type | Begin with | Then |
/// |---|---|---|
/// | [WeirlogClient] | `Connections` | `UnaryCalls`, `RetryPolicy`, `MetadataCache`, `ClientLogin` |
/// | [Producer] | `StreamProducer` | `RecordAccumulator`, `Sender`, `SendWindow`, `ProduceStream` |
/// | [Consumer] | `StreamConsumer` | `ConsumeSession`, `PartitionRoutes`, `PartitionReader`, `ReconnectingStream` |
/// | [GroupConsumer] | `StreamGroupConsumer` | `GroupSession`, `GroupAssignments`, `GroupCommitter` |
/// | [TransactionalProducer] | `TransactionSession` | `TransactionCoordinator`, `OpenTransaction` |
/// | [Admin], [Groups], [Access] | `UnaryCalls` | `LeaderCalls`, `ToProto`, `FromProto` |
@NullMarked
package io.weirlog.client;

import org.jspecify.annotations.NullMarked;
