package io.leveret.model.server;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.coyote.Processor;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.coyote.http11.Http11Processor;
import org.apache.tomcat.util.buf.MessageBytes;

/**
 * A Tomcat HTTP/1.1 protocol handler that accepts any resolvable host name. By default, Tomcat responds with 400 to a
 * {@code Host} header with an underscore, which container names often contain.
 */
public class AnyHostName extends Http11NioProtocol {
    private static final Pattern HOST = Pattern.compile("([\\w.-]++)(:[0-9]++)?");

    /**
     * Disables SNI processing, because Java aborts a TLS handshake if the server name contains an underscore. No
     * Leveret server selects its certificate by SNI. Must be called before TLS is first used.
     */
    public static void acceptInTls() {
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
    }

    @Override
    protected Processor createProcessor() {
        return new Http11Processor(this, getAdapter()) {
            @Override
            protected void parseHost(MessageBytes header) {
                Matcher matcher = HOST.matcher(header == null || header.isNull() ? "" : text(header));
                if (!matcher.matches()) {
                    super.parseHost(header);
                    return;
                }
                // Substitute a valid host name, so that Tomcat still validates the port.
                byte[] bytes = ("host" + matcher.group().substring(matcher.end(1))).getBytes(StandardCharsets.US_ASCII);
                MessageBytes substitute = MessageBytes.newInstance();
                substitute.setBytes(bytes, 0, bytes.length);
                super.parseHost(substitute);
                request.serverName().setString(matcher.group(1));
            }
        };
    }

    /** Returns the header as a string, leaving the {@link MessageBytes} in the byte form that Tomcat expects. */
    private static String text(MessageBytes header) {
        return header.getByteChunk().toString();
    }
}
