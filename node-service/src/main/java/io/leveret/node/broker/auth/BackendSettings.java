package io.leveret.node.broker.auth;

import java.util.function.LongSupplier;

/** The validated settings of an external backend. */
public interface BackendSettings {
    /** Creates the backend without connecting to its server, so that a node can start while that server is down. */
    AuthBackend open(LongSupplier currentTimeMillis);
}
