package io.leveret.node.broker.auth;

import java.util.function.LongSupplier;

/** The validated settings of an external backend. */
public interface BackendSettings {
    /** Creates the backend without waiting for its server, because a node must start during an outage. */
    AuthBackend open(LongSupplier currentTimeMillis);
}
