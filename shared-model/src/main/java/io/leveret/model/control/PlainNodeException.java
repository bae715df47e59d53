package io.leveret.model.control;

import java.io.IOException;

/** A node offers no TLS to a client that requires it. The request was not sent. */
public final class PlainNodeException extends IOException {
    /** The variable of nodes, admins and the CLI that requires TLS. */
    public static final String SETTING = "LEVERET_REQUIRE_TLS";

    private static final long serialVersionUID = 1;

    PlainNodeException(String address) {
        super(address + " offers no TLS, which " + SETTING
                + " requires. Upgrade that node, and set LEVERET_TLS_CLUSTER=true there");
    }
}
