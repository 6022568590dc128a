package io.weirlog.deploy.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/// Lets a release write its data as on another machine, so that they name nothing of this one, and open here as they do
/// anywhere else. Its nodes get their own path, host name and boot id.
final class OtherMachine {
    /// The nodes see their folder at this path.
    static final Path FOLDER = Path.of("/srv");

    private OtherMachine() {}

    /// Returns the words before a node's command.
    ///
    /// @param scratch for files that are not kept
    static List<String> prefix(Path folder, Path scratch) throws IOException {
        var bootId = Files.writeString(scratch.resolve("boot_id"), UUID.randomUUID() + "\n");
        var script = "mount --bind \"$0\" /proc/sys/kernel/random/boot_id && mount --bind \"$1\" " + FOLDER
                + " && hostname localhost && shift && exec \"$@\"";
        return List.of("unshare", "--mount", "--uts", "sh", "-c", script, bootId.toString(), folder.toString());
    }
}
