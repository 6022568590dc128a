package io.weirlog.metadata.inspect;

/// The metadata files cannot be read or changed as requested. The message gives the reason and any remedy.
public final class MetadataFilesException extends Exception {
    private static final long serialVersionUID = 1;

    MetadataFilesException(String message) {
        super(message);
    }
}
