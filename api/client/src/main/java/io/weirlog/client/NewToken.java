package io.weirlog.client;

/// A newly created token.
///
/// @param text the secret that a client presents; it cannot be retrieved later
public record NewToken(String text, TokenListing listing) {
    /// Omits the secret, which must not appear in logs.
    @Override
    public String toString() {
        return "NewToken[" + listing + "]";
    }
}
