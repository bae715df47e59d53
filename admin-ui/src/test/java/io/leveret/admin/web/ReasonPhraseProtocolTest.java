package io.leveret.admin.web;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.Test;

/** Runs a Tomcat without applications, which answers 404. */
class ReasonPhraseProtocolTest {
    @Test
    void thisTomcatHasThePrivateField() throws Exception {
        assertThat(statusLine(new ReasonPhraseProtocol())).isEqualTo("HTTP/1.1 404 Not Found");
    }

    @Test
    void withoutTheFieldOnlyThePhraseIsMissing() throws Exception {
        assertThat(statusLine(new ReasonPhraseProtocol("removedByTomcat"))).isEqualTo("HTTP/1.1 404 ");
    }

    private String statusLine(ReasonPhraseProtocol protocol) throws Exception {
        protocol.setAddress(InetAddress.getLoopbackAddress());
        Connector connector = new Connector(protocol);
        connector.setPort(0);
        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir("target/tomcat");
        tomcat.setConnector(connector);
        tomcat.getHost();
        tomcat.start();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), connector.getLocalPort())) {
            socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
        } finally {
            tomcat.stop();
            tomcat.destroy();
        }
    }
}
