package io.leveret.node.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.node.clients.Passcode;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The user and vhost that a CONNECT asks for, selected as in RabbitMQ.
 *
 * @param password null for a certificate login
 */
record ClientIdentity(String user, byte @Nullable [] password, String vhost) {
    private static final String VHOST_BY_PORT = "mqtt_port_to_vhost_mapping";
    private static final String VHOST_BY_CERTIFICATE = "mqtt_default_vhosts";

    /**
     * @param certificateUser empty if there is none
     * @throws MqttException if the credentials are incomplete
     */
    static ClientIdentity of(
            MqttConnectPayload connect,
            String certificateUser,
            int port,
            MqttConfig config,
            Map<String, Object> globalParameters) {
        String user = connect.userName();
        byte[] password = connect.passwordInBytes();
        String portVhost = lookUp(globalParameters.get(VHOST_BY_PORT), String.valueOf(port));
        String defaultVhost = portVhost == null ? config.defaultVhost() : portVhost;
        if (user != null && password != null) {
            return split(user, password, defaultVhost);
        }
        MqttException.check(
                user == null && password == null,
                Reason.BAD_CREDENTIALS,
                "a login needs both a user name and a password");
        if (config.isCertificateLogin() && !certificateUser.isEmpty()) {
            String vhost = lookUp(globalParameters.get(VHOST_BY_CERTIFICATE), certificateUser);
            return vhost == null && portVhost == null
                    ? split(certificateUser, null, defaultVhost)
                    : new ClientIdentity(certificateUser, null, vhost == null ? defaultVhost : vhost);
        }
        Passcode anonymous = config.anonymousLogin();
        if (anonymous == null) {
            throw new MqttException(
                    Reason.BAD_CREDENTIALS,
                    "anonymous logins are disabled by mqtt.allow_anonymous (LEVERET_MQTT_ALLOW_ANONYMOUS)");
        }
        return split(anonymous.login(), anonymous.passcode().getBytes(UTF_8), defaultVhost);
    }

    private static ClientIdentity split(String name, byte @Nullable [] password, String defaultVhost) {
        int colon = name.lastIndexOf(':');
        return new ClientIdentity(
                name.substring(colon + 1), password, colon < 0 ? defaultVhost : name.substring(0, colon));
    }

    private static @Nullable String lookUp(@Nullable Object parameter, String key) {
        return parameter instanceof Map<?, ?> map && map.get(key) instanceof String vhost ? vhost : null;
    }
}
