package io.leveret.model.server;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.coyote.Processor;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.coyote.http11.Http11Processor;
import org.apache.tomcat.util.buf.MessageBytes;

/**
 * Tomcat's HTTP/1.1 for every name that a resolver may know. Tomcat alone answers 400 to a {@code Host} with an underscore,
 * as the names of containers often have.
 */
public class AnyHostName extends Http11NioProtocol {
    private static final Pattern HOST = Pattern.compile("([\\w.-]++)(:[0-9]++)?");

    /**
     * Java ends a TLS handshake whose server name (SNI) has an underscore. No server of Leveret chooses its certificate by that
     * name, so they do not read it. Call this before the first use of TLS.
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
                // Tomcat still checks the port.
                byte[] substituteBytes =
                        ("host" + matcher.group().substring(matcher.end(1))).getBytes(StandardCharsets.US_ASCII);
                MessageBytes substitute = MessageBytes.newInstance();
                substitute.setBytes(substituteBytes, 0, substituteBytes.length);
                super.parseHost(substitute);
                request.serverName().setString(matcher.group(1));
            }
        };
    }

    /** Leaves the header as bytes, which Tomcat expects. */
    private static String text(MessageBytes header) {
        return header.getByteChunk().toString();
    }
}
