package io.leveret.node.control.http;

import io.leveret.node.tls.TlsMaterial;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * TLS for the control API.
 *
 * @param material null if this node offers none
 * @param isRequired whether this node refuses to call a node that offers none
 */
public record ControlTls(@Nullable TlsMaterial material, boolean isRequired) {
    public static final ControlTls NONE = new ControlTls(null, false);

    List<byte[]> certificates() {
        return material == null ? List.of() : material.certificates();
    }
}
