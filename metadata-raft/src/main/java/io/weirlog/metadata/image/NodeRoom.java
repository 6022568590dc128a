package io.weirlog.metadata.image;

/// How much a node can hold.
///
/// @param heapBytes the part of the heap that the metadata and the node's replicas may take together
/// @param replicaBytes the heap that one replica takes. The node reports it, so that it can change with the node's
///     version while all voters still decide alike
/// @param files the open files that its replicas may take, one for each
public record NodeRoom(long heapBytes, long replicaBytes, long files) {
    public boolean isValid() {
        return heapBytes >= 0 && replicaBytes > 0 && files >= 0;
    }
}
