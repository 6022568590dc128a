package io.weirlog.cli.record;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.LineReader;
import io.weirlog.cli.support.OutputOption;
import io.weirlog.cli.support.Progress;
import io.weirlog.client.Producer;
import io.weirlog.client.SendCallback;
import io.weirlog.client.WeirlogException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;

/// Sends an input's lines, then closes the producer. It stops at the first failed record, because records after a gap
/// would be out of order.
final class LineSender {
    private final RecordLines records;
    private final Producer producer;
    private final SendTally tally;
    private final Progress progress;

    LineSender(RecordLines records, Producer producer, SendTally tally, Progress progress) {
        this.records = records;
        this.producer = producer;
        this.tally = tally;
        this.progress = progress;
    }

    /// Supplies the callback for each line's record.
    @FunctionalInterface
    private interface Callbacks {
        SendCallback of(long line, SendCallback counting) throws InterruptedException;
    }

    /// Returns how many bytes were read.
    long send(InputStream input) throws IOException, InterruptedException, CommandFailed {
        return send(input, (_, counting) -> counting);
    }

    /// Sends the input, prints every acknowledgement, and returns the number of bytes read.
    long sendPrinting(InputStream input, PrintStream out, OutputOption output)
            throws IOException, InterruptedException, CommandFailed {
        var printer = new AckPrinter(out, output);
        try {
            return send(input, printer::callback);
        } finally {
            printer.finish();
        }
    }

    private long send(InputStream input, Callbacks callbacks) throws IOException, InterruptedException, CommandFailed {
        var lines = records.lines(input);
        try {
            send(lines, callbacks);
        } catch (CommandFailed | IOException | WeirlogException mistake) {
            producer.close();
            throw new CommandFailed(ErrorLines.describe(mistake) + "; earlier lines: " + tally.sums(), mistake);
        }
        producer.close(); // This waits for in-flight records.
        return lines.bytes();
    }

    private void send(LineReader lines, Callbacks callbacks) throws IOException, InterruptedException, CommandFailed {
        long number = 0;
        for (var next = lines.next(); next.isPresent() && tally.failed() == 0; next = lines.next()) {
            number++;
            var record = records.parse(next.get(), number);
            lines.separatedBy(records.separator());
            if (record.isPresent()) {
                var callback = callbacks.of(number, tally.of(records.parsed()));
                tally.handing();
                try {
                    producer.send(record.get(), callback);
                } catch (IllegalStateException closed) {
                    tally.notHanded();
                    throw closed;
                }
            }
            progress.at(lines.bytes());
        }
        records.end();
    }
}
