package io.leveret.node.control.http;

import io.leveret.node.tls.TlsMaterial;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * TLS settings of the control API. {@code material} is null if this node does not offer TLS. If {@code isRequired},
 * this node refuses to call nodes that do not offer TLS.
 */
public record ControlTls(@Nullable TlsMaterial material, boolean isRequired) {
    List<byte[]> certificates() {
        return material == null ? List.of() : material.certificates();
    }
}
