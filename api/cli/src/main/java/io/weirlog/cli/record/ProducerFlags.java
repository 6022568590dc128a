package io.weirlog.cli.record;

import io.weirlog.client.Acks;
import io.weirlog.client.ProducerOptions;
import io.weirlog.record.Compression;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that configure a producer.
public final class ProducerFlags {
    @Option(
            names = "--acks",
            paramLabel = "none|leader|all",
            description = "Which replicas must acknowledge a record; default all.")
    private Acks acks = Acks.ALL;

    @Option(
            names = "--compression",
            paramLabel = "none|gzip|snappy|lz4|zstd",
            description = "How batches are compressed; default none.")
    private Compression compression = Compression.NONE;

    @Option(
            names = "--linger",
            paramLabel = "DURATION",
            description = "How long a record may wait for its batch to fill; by default this follows the load.")
    private @Nullable Duration linger;

    @Option(
            names = "--delivery-timeout",
            paramLabel = "DURATION",
            description = "How long to retry a record; default 2m.")
    private Duration deliveryTimeout = Duration.ofMinutes(2);

    @Option(
            names = "--idempotent",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "Send a record again even if it may already have been written, and let the brokers discard"
                    + " duplicates; default true.")
    private boolean idempotent = true;

    public ProducerOptions options() {
        var options = ProducerOptions.builder();
        if (linger != null) {
            options.linger(linger);
        }
        return options.acks(acks)
                .compression(compression)
                .deliveryTimeout(deliveryTimeout)
                .idempotent(idempotent)
                .build();
    }
}
