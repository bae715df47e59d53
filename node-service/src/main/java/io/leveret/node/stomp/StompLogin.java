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

/** The way from a CONNECT frame into a vhost. Used on the connection's event loop. */
final class StompLogin implements ClientLogin.LoginCallback {

    private static final String BAD_CONNECT = "Bad CONNECT";
    private static final Map<String, @Nullable Object> CLIENT_PROPERTIES = Map.of("product", "STOMP client");

    private final Host host;
    private final ClientLogin entrance;
    private final LoginDelay held;
    private String mechanism = "PLAIN";

    /** The connection as its login sees it. */
    interface Host {

        boolean isLoggingIn();

        void entered(Login login, VirtualHost vhost);

        /** Sends the ERROR, and closes the connection. */
        void close(StompException fault);
    }

    StompLogin(ClientServer server, Endpoints endpoints, SerialExecutor executor, Host host) {
        this.host = host;
        entrance = new ClientLogin(server, endpoints, executor, this);
        held = new LoginDelay(
                server.services().authenticator(), endpoints.remote().getAddress(), executor, server.clock());
    }

    /** @param noRoom closes the socket when too many refusals are being delayed */
    void start(Frame connect, Transport transport, String defaultVhost, Runnable noRoom) {
        Map<String, String> given = transport.ignoresLogin() ? Map.of() : connect.headers();
        StompConfig.Passcode usual = transport.defaultLogin();
        boolean isByCertificate =
                !given.containsKey("login") && !transport.certificateUser().isEmpty();
        String user = isByCertificate
                ? transport.certificateUser()
                : given.getOrDefault("login", usual == null ? null : usual.login());
        String passcode =
                isByCertificate ? null : given.getOrDefault("passcode", usual == null ? null : usual.passcode());
        String vhost = connect.headers().getOrDefault("host", defaultVhost);
        if (user == null || (passcode == null && !isByCertificate)) {
            entrance.failedWithoutUser();
            host.close(StompException.fatal(BAD_CONNECT, "Missing login or passcode header(s)"));
            return;
        }
        mechanism = isByCertificate ? "EXTERNAL" : mechanism;
        entrance.logIn(mechanism, user, passcode == null ? null : passcode.getBytes(StandardCharsets.UTF_8), login -> {
            if (login == null) {
                StompException refusal =
                        StompException.fatal(BAD_CONNECT, "Access refused for user '" + ClientLogin.shown(user) + "'");
                held.holdLogin(user, 0, () -> host.close(refusal), noRoom);
            } else {
                String name = ShortString.fits(vhost) ? vhost : "";
                entrance.enter(login, name, CLIENT_PROPERTIES, entered -> host.entered(login, entered));
            }
        });
    }

    @Override
    public boolean isEntering() {
        return host.isLoggingIn();
    }

    @Override
    public void refuse(ClientLogin.RejectionReason kind, String reason) {
        // Many clients send the name of the server, as the specification suggests.
        String advice = reason.endsWith(" not found") ? ". The header 'host' names the virtual host" : "";
        host.close(StompException.fatal(BAD_CONNECT, reason + advice));
    }

    @Override
    public void failed(Throwable thrown) {
        host.close(StompException.of(thrown));
    }

    ClientLogin entrance() {
        return entrance;
    }

    /** The connection ends, and no longer counts for limits. Any number of times. */
    void leave() {
        held.forget();
        entrance.leave();
    }

    ConnectionStatistics.NegotiatedParameters agreed(int frameBytesMax, ConnectParameters greeting) {
        long heartbeatMillis = Math.max(greeting.sendMillis(), greeting.receiveMillis());
        return new ConnectionStatistics.NegotiatedParameters(
                mechanism, CLIENT_PROPERTIES, 1, frameBytesMax, (int) TimeUnit.MILLISECONDS.toSeconds(heartbeatMillis));
    }
}
