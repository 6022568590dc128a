package io.weirlog.metadata.image;

/// How much a node can hold.
///
/// @param heapBytes the part of the heap that the metadata and the node's replicas may take together
/// @param replicaBytes the heap that one replica takes. The node reports it, so that it can change with the node's
///     version while all voters still decide alike
/// @param files the open files that its replicas may take, one for each
/// @param otherBytes the part of `heapBytes` that segments and coordinators take at present
public record NodeRoom(long heapBytes, long replicaBytes, long files, long otherBytes) {
    public NodeRoom(long heapBytes, long replicaBytes, long files) {
        this(heapBytes, replicaBytes, files, 0);
    }

    public NodeRoom withOtherBytes(long bytes) {
        return new NodeRoom(heapBytes, replicaBytes, files, bytes);
    }

    public boolean isValid() {
        return replicaBytes > 0 && files >= 0 && otherBytes >= 0 && otherBytes <= heapBytes;
    }
}
