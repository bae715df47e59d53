package io.leveret.node.stomp;

import io.leveret.node.clients.ClientProtocol;
import org.jspecify.annotations.Nullable;

/**
 * How the frames of one connection arrive, and what that says about its user.
 *
 * @param name {@code STOMP} or {@code Web STOMP}
 * @param limitName the setting behind {@code maxBodyBytes}
 * @param isImplicitConnect any first frame logs in as a CONNECT without headers would
 * @param certificateUser logs in when CONNECT has no login; empty: nobody
 * @param ignoresLogin the login and the passcode of CONNECT do not count
 * @param defaultLogin for a CONNECT without a login or a passcode
 */
record Transport(
        String name,
        Framing framing,
        int maxBodyBytes,
        String limitName,
        boolean isImplicitConnect,
        String certificateUser,
        boolean ignoresLogin,
        StompConfig.@Nullable Passcode defaultLogin) {

    /** @param version empty before CONNECT */
    static ClientProtocol.DisplayNames names(String name, String version) {
        return new ClientProtocol.DisplayNames(
                name, (name + " " + version).strip(), "{'" + name + "',{" + version.replace('.', ',') + "}}", "stomp");
    }
}
