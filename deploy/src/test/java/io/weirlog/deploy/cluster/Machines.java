package io.weirlog.deploy.cluster;

import io.weirlog.deploy.Networks;
import java.nio.file.Path;
import java.util.List;

/// The machines of a [FullCluster], numbered from 1 on.
public interface Machines {
    int count();

    String address(int id);

    /// Returns the words that run a command on the machine.
    List<String> prefix(int id);

    /// Returns the data directories, as the machine sees them.
    List<Path> disks(int id);

    /// Loopback addresses and plain folders.
    record Local(int count, Path folder, int network) implements Machines {
        public Local(int count, Path folder) {
            this(count, folder, Networks.claim());
        }

        @Override
        public String address(int id) {
            return "127.75." + network + "." + id;
        }

        @Override
        public List<String> prefix(int id) {
            return List.of();
        }

        @Override
        public List<Path> disks(int id) {
            return List.of(folder.resolve("disk-" + id + "a"), folder.resolve("disk-" + id + "b"));
        }
    }
}
