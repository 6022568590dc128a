package io.weirlog.cli.inspect;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.OutputCommand;
import io.weirlog.metadata.inspect.MetadataFilesException;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(
        name = "hash",
        description = {
            "Print a hash of the metadata as they were at one entry of the metadata log.",
            "All controllers have the same hash at the same entry."
        })
final class MetadataHashCommand extends OutputCommand {
    @Mixin
    private final MetadataSource source = new MetadataSource();

    @Override
    public Integer call() throws IOException, MetadataFilesException, CommandFailed {
        if (source.directory().isPresent()) {
            var known = source.read();
            print(known.index(), known.hash(), "uncertain_entries", known.uncertainEntries());
        } else {
            try (var client = source.cluster().client()) {
                var known = client.controllers().hash();
                print(known.index(), known.hash(), "node_id", known.node().value());
            }
        }
        return ExitCode.OK;
    }

    private void print(long index, String hash, String more, Number value) {
        print(() -> index + " " + hash, () -> {
            var json = new JsonObject();
            json.addProperty("index", index);
            json.addProperty("hash", hash);
            json.addProperty(more, value);
            return json;
        });
    }
}
