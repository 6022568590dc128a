package io.weirlog.log.storage;

/// The node's account has no room for another segment or open file. The same call may succeed later.
public final class NoRoomException extends SystemLimitException {
    private static final long serialVersionUID = 1;

    private final String limit;

    /// @param limit names what has run out, and the remedy
    public NoRoomException(String limit) {
        super("the node is at its limit of " + limit);
        this.limit = limit;
    }

    public String limit() {
        return limit;
    }
}
