package io.leveret.model.control;

import java.io.IOException;

/** Thrown when the client requires TLS but the node does not offer it. The request was not sent. */
public final class PlainNodeException extends IOException {
    /** The environment variable that makes nodes, admin servers and the CLI require TLS. */
    public static final String SETTING = "LEVERET_REQUIRE_TLS";

    private static final long serialVersionUID = 1;

    PlainNodeException(String address) {
        super(address + " offers no TLS, which " + SETTING
                + " requires. Upgrade that node, and set LEVERET_TLS_CLUSTER=true there");
    }
}
