package io.leveret.node.stomp;

import io.leveret.node.clients.ClientProtocol;
import io.leveret.node.clients.Passcode;
import io.leveret.node.clients.websocket.Framing;
import org.jspecify.annotations.Nullable;

/**
 * The transport-specific settings of one connection, including how its user is determined.
 *
 * @param name {@code STOMP} or {@code Web STOMP}
 * @param limitName the name of the setting that defines {@code maxBodyBytes}
 * @param isImplicitConnect whether any first frame logs in like a CONNECT without headers
 * @param certificateUser the user for a CONNECT without a login; empty for none
 * @param ignoresLogin whether the login and passcode headers of CONNECT are ignored
 * @param defaultLogin used for a CONNECT without a login or passcode
 */
record Transport(
        String name,
        Framing framing,
        int maxBodyBytes,
        String limitName,
        boolean isImplicitConnect,
        String certificateUser,
        boolean ignoresLogin,
        @Nullable Passcode defaultLogin) {

    /** @param version empty before CONNECT */
    static ClientProtocol.DisplayNames names(String name, String version) {
        return new ClientProtocol.DisplayNames(
                name, (name + " " + version).strip(), "{'" + name + "',{" + version.replace('.', ',') + "}}", "stomp");
    }
}
