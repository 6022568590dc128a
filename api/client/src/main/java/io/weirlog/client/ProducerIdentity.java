package io.weirlog.client;

/// The producer id and epoch, which brokers use to detect duplicates.
record ProducerIdentity(long producerId, short epoch) {}
