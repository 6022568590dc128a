/// Certificates and keys in PEM files, for clients and nodes. Begin with [TlsKeys], which reloads them when they
/// change.
@NullMarked
package io.weirlog.tls;

import org.jspecify.annotations.NullMarked;
