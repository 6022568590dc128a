package io.weirlog.mirror.role;

/// A demotion or a promotion was refused, or has not ended. The message says what to do.
public final class RoleChangeFailed extends Exception {
    RoleChangeFailed(String message) {
        super(message);
    }
}
