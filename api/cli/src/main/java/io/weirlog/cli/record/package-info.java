/// The commands `produce` and `consume`, with the text, hex, JSON and CSV formats of records. Begin with
/// `ProduceCommand` and `LineSender`, or with `ConsumeCommand` and `RecordPrinter`. `server.text` reads and writes
/// the JSON.
@NullMarked
package io.weirlog.cli.record;

import org.jspecify.annotations.NullMarked;
