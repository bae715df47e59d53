import com.sun.tools.attach.VirtualMachine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.rmi.server.RMISocketFactory;
import java.util.ArrayList;
import java.util.List;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * Attaches to the JVMs whose process ids are its arguments. For each input line, it prints the bytes that they have
 * allocated on their heaps. Unlike the collector's counters, this total is exact between collections. Needs Java 17.0.9.
 */
public final class Allocations {
    private Allocations() {}

    public static void main(String[] pids) throws Exception {
        RMISocketFactory.setSocketFactory(new LoopbackSocketFactory());
        List<MBeanServerConnection> servers = new ArrayList<>();
        for (String pid : pids) {
            VirtualMachine jvm = VirtualMachine.attach(pid);
            JMXServiceURL address = new JMXServiceURL(jvm.startLocalManagementAgent());
            jvm.detach();
            servers.add(JMXConnectorFactory.connect(address).getMBeanServerConnection());
        }
        ObjectName threading = new ObjectName("java.lang:type=Threading");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        while (input.readLine() != null) {
            long bytes = 0;
            for (MBeanServerConnection server : servers) {
                bytes += (Long) server.getAttribute(threading, "TotalThreadAllocatedBytes");
            }
            System.out.println(bytes);
        }
    }

    /** An agent advertises the address of the host's name, which a private network namespace cannot reach. */
    private static final class LoopbackSocketFactory extends RMISocketFactory {
        @Override
        public Socket createSocket(String host, int port) throws IOException {
            return new Socket(InetAddress.getLoopbackAddress(), port);
        }

        @Override
        public ServerSocket createServerSocket(int port) throws IOException {
            return new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        }
    }
}
