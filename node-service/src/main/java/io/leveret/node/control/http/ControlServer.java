package io.leveret.node.control.http;

import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.server.AnyHostName;
import io.leveret.node.runtime.ListenException;
import jakarta.servlet.http.HttpServlet;
import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;
import org.apache.catalina.Service;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.AbstractProtocol;
import org.apache.tomcat.util.buf.EncodedSolidusHandling;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServer;
import org.springframework.boot.web.server.WebServerException;

/** The HTTP server on the control port. Serves the control API and the health probes. */
public final class ControlServer implements AutoCloseable {
    /** Maximum number of HTTP connections. Must fit within the file descriptors that the AMQP server leaves free. */
    private static final int MAX_SOCKETS = 400;

    private static final int MAX_HEADER_BYTES = AuthenticatedUser.External.TICKET_MAX + (8 << 10);

    private final WebServer server;

    /**
     * Starts the server with the servlet from {@code ControlApi.servlet}, or throws {@link ListenException} if the port
     * is in use. {@code readinessCheck} reports whether the node can serve clients, and must be thread-safe.
     */
    public ControlServer(InetSocketAddress address, HttpServlet api, BooleanSupplier readinessCheck) {
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("cannot resolve host " + address.getHostString());
        }
        TomcatServletWebServerFactory factory = new TomcatServletWebServerFactory(address.getPort());
        factory.setProtocol(AnyHostName.class.getName());
        factory.setAddress(address.getAddress());
        factory.addConnectorCustomizers(ControlServer::configure);
        server = factory.getWebServer(context -> {
            context.addServlet("control", api).addMapping("/control/*");
            context.addServlet("probes", new ProbeServlet(readinessCheck)).addMapping("/");
        });
        try {
            server.start();
        } catch (WebServerException e) {
            throw new ListenException("control", address, e);
        }
    }

    private static void configure(Connector connector) {
        // Names may contain a slash, which is percent-encoded in a path.
        connector.setEncodedSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
        connector.setEncodedReverseSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
        AbstractProtocol<?> protocol = (AbstractProtocol<?>) connector.getProtocolHandler();
        protocol.setMinSpareThreads(1);
        protocol.setMaxConnections(MAX_SOCKETS);
        connector.setProperty("maxHttpRequestHeaderSize", String.valueOf(MAX_HEADER_BYTES));
    }

    /**
     * Moves the port, or throws {@link ListenException} and keeps the current one. Replaces only the connector, because
     * threads that start_app has created depend on the server's class loader. Not thread-safe.
     */
    public void rebind(InetSocketAddress address) {
        Service service = ((TomcatWebServer) server).getTomcat().getService();
        Connector previous = service.findConnectors()[0];
        AnyHostName protocol = new AnyHostName();
        protocol.setAddress(address.getAddress());
        Connector next = new Connector(protocol);
        next.setPort(address.getPort());
        // Otherwise stopping the connector would not release the port.
        next.setProperty("bindOnInit", "false");
        next.setThrowOnFailure(true);
        configure(next);
        try {
            service.addConnector(next);
        } catch (IllegalArgumentException e) {
            service.removeConnector(next);
            throw new ListenException("control", address, e);
        }
        service.removeConnector(previous);
    }

    public int port() {
        return server.getPort();
    }

    @Override
    public void close() {
        server.stop();
        server.destroy();
    }
}
