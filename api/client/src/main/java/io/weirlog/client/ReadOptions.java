package io.weirlog.client;

/// The settings that [ConsumerOptions] and [GroupOptions] share. It is not their superclass, because compilers would
/// infer that inaccessible type in programs that use both.
record ReadOptions(Isolation isolation, String rack, int bufferRecords, int bufferBytes) {
    ReadOptions(ConsumerOptions options) {
        this(options.isolation(), options.rack(), options.bufferRecords(), options.bufferBytes());
    }

    ReadOptions(GroupOptions options) {
        this(options.isolation(), options.rack(), options.bufferRecords(), options.bufferBytes());
    }
}
