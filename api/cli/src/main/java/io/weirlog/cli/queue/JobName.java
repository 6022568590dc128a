package io.weirlog.cli.queue;

import io.weirlog.client.PartitionRef;
import io.weirlog.common.SafeText;
import io.weirlog.v1.QueuePosition;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// A job on the command line, such as `mail-0@17`.
record JobName(PartitionRef partition, long offset) {
    static final String LABEL = "TOPIC-PARTITION@OFFSET";

    private static final Pattern FORM = Pattern.compile("(.+)-(\\d{1,9})@(\\d{1,18})");

    QueuePosition position() {
        return QueuePosition.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setOffset(offset)
                .build();
    }

    @Override
    public String toString() {
        return partition + "@" + offset;
    }

    static final class Converter implements ITypeConverter<JobName> {
        @Override
        public JobName convert(String text) {
            var parts = FORM.matcher(text);
            if (!parts.matches()) {
                throw new TypeConversionException(
                        "name a job by its topic, partition and offset, such as mail-0@17, not "
                                + SafeText.quoted(text));
            }
            return new JobName(
                    new PartitionRef(parts.group(1), Integer.parseInt(parts.group(2))), Long.parseLong(parts.group(3)));
        }
    }
}
