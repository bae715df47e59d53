package io.leveret.node.stomp;

import io.leveret.model.ShortString;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.clients.ClientLogin;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.ConnectionStatistics;
import io.leveret.node.clients.Endpoints;
import io.leveret.node.clients.LoginDelay;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Authenticates a CONNECT frame, and admits the client to a vhost. Used on the connection's event loop. */
final class StompLogin implements ClientLogin.LoginCallback {

    private static final String BAD_CONNECT = "Bad CONNECT";
    private static final Map<String, @Nullable Object> CLIENT_PROPERTIES = Map.of("product", "STOMP client");

    private final Host host;
    private final ClientLogin clientLogin;
    private final LoginDelay loginDelay;
    private String mechanism = "PLAIN";

    /** Callbacks to the connection that is logging in. */
    interface Host {

        boolean isLoggingIn();

        void onLoggedIn(Login login, VirtualHost vhost);

        /** Sends the ERROR, and closes the connection. */
        void close(StompException error);
    }

    StompLogin(ClientServer server, Endpoints endpoints, SerialExecutor executor, Host host) {
        this.host = host;
        clientLogin = new ClientLogin(server, endpoints, executor, this);
        loginDelay = new LoginDelay(
                server.services().authenticator(), endpoints.remote().getAddress(), executor, server.clock());
    }

    /** @param onOverload closes the socket if too many rejected logins are already being delayed */
    void start(Frame connectFrame, Transport transport, String defaultVhost, Runnable onOverload) {
        Map<String, String> credentialHeaders = transport.ignoresLogin() ? Map.of() : connectFrame.headers();
        StompConfig.Passcode defaultLogin = transport.defaultLogin();
        boolean isCertificateLogin = !credentialHeaders.containsKey("login")
                && !transport.certificateUser().isEmpty();
        String user = isCertificateLogin
                ? transport.certificateUser()
                : credentialHeaders.getOrDefault("login", defaultLogin == null ? null : defaultLogin.login());
        String passcode = isCertificateLogin
                ? null
                : credentialHeaders.getOrDefault("passcode", defaultLogin == null ? null : defaultLogin.passcode());
        String vhost = connectFrame.headers().getOrDefault("host", defaultVhost);
        if (user == null || (passcode == null && !isCertificateLogin)) {
            clientLogin.recordFailureWithoutUser();
            host.close(StompException.fatal(BAD_CONNECT, "Missing login or passcode header(s)"));
            return;
        }
        mechanism = isCertificateLogin ? "EXTERNAL" : mechanism;
        clientLogin.logIn(
                mechanism, user, passcode == null ? null : passcode.getBytes(StandardCharsets.UTF_8), login -> {
                    if (login == null) {
                        StompException refusal = StompException.fatal(
                                BAD_CONNECT, "Access refused for user '" + ClientLogin.sanitizeForLog(user) + "'");
                        loginDelay.delayLoginFailure(user, 0, () -> host.close(refusal), onOverload);
                    } else {
                        String name = ShortString.fits(vhost) ? vhost : "";
                        clientLogin.openVhost(
                                login, name, CLIENT_PROPERTIES, virtualHost -> host.onLoggedIn(login, virtualHost));
                    }
                });
    }

    @Override
    public boolean isAwaitingAdmission() {
        return host.isLoggingIn();
    }

    @Override
    public void refuse(ClientLogin.RejectionReason kind, String reason) {
        // Many clients send the server's host name in this header, as the specification suggests.
        String hint = reason.endsWith(" not found") ? ". The header 'host' names the virtual host" : "";
        host.close(StompException.fatal(BAD_CONNECT, reason + hint));
    }

    @Override
    public void onLoginError(Throwable thrown) {
        host.close(StompException.of(thrown));
    }

    ClientLogin clientLogin() {
        return clientLogin;
    }

    /** Cancels any delayed rejection, and releases the connection's permit. Idempotent. */
    void close() {
        loginDelay.cancel();
        clientLogin.release();
    }

    ConnectionStatistics.NegotiatedParameters negotiatedParameters(
            int maxFrameBytes, ConnectParameters connectParameters) {
        long heartbeatMillis = Math.max(connectParameters.sendMillis(), connectParameters.receiveMillis());
        return new ConnectionStatistics.NegotiatedParameters(
                mechanism, CLIENT_PROPERTIES, 1, maxFrameBytes, (int) TimeUnit.MILLISECONDS.toSeconds(heartbeatMillis));
    }
}
