package io.leveret.system.differential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.leveret.system.harness.Machine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Runs on a {@link Machine}, with only the JDK, and prints a line for each address that is open and each client that gets in
 * there. The number of a port tells its protocol, and one that ends with 1 has TLS. Each password is the name of its user.
 */
public final class AccessProbe {
    private static final Set<Integer> INTER_NODE = Set.of(4369, 5701, 15681, 25672, 25681);
    private static final int CONNECTION_TUNE = 0x000a001e;

    /** Many refusals take seconds. */
    private static final ExecutorService CLIENTS = Executors.newFixedThreadPool(12);

    private final String host;
    private final int port;
    private final Map<String, SSLContext> contexts;

    private AccessProbe(String host, int port, Map<String, SSLContext> contexts) {
        this.host = host;
        this.port = port;
        this.contexts = contexts;
    }

    /** @param arguments the directory of the certificates */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        Map<String, SSLContext> contexts = Map.of(
                "without a certificate", context(directory, false), "with a certificate", context(directory, true));
        for (int port : listening()) {
            for (String host : List.of("127.0.0.1", Machine.ADDRESS)) {
                new AccessProbe(host, port, contexts).tryAll();
            }
        }
        CLIENTS.shutdown();
    }

    private static Set<Integer> listening() throws IOException {
        Set<Integer> ports = new TreeSet<>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                String[] cells = line.strip().split("[ :]+", -1);
                if (cells[5].equals("0A")) {
                    ports.add(Integer.parseInt(cells[2], 16));
                }
            }
        }
        ports.removeAll(INTER_NODE);
        return ports;
    }

    private interface Login {
        boolean succeeds(Socket socket) throws IOException;
    }

    private void tryAll() {
        try {
            new Socket(host, port).close();
        } catch (IOException closed) {
            return;
        }
        System.out.println(host + ":" + port + " is open");
        if (port / 10 == 1569) {
            attempt("a scrape", "", socket -> get(socket, "/metrics", ""));
        } else if (port / 10 == 1567) {
            for (String user : List.of("guest", "client")) {
                String login = Base64.getEncoder().encodeToString((user + ":" + user).getBytes(ISO_8859_1));
                attempt(user, "", socket -> get(socket, "/api/whoami", "Authorization: Basic " + login + "\r\n"));
            }
        } else if (port / 100 == 56) {
            for (String header : List.of("", "PROXY TCP4 127.0.0.1 127.0.0.1 50123 5672\r\n")) {
                attempt("guest", header, socket -> logIn(socket, "PLAIN", "\0guest\0guest"));
                attempt("client", header, socket -> logIn(socket, "PLAIN", "\0client\0client"));
                attempt("EXTERNAL", header, socket -> logIn(socket, "EXTERNAL", ""));
            }
        }
    }

    private void attempt(String who, String header, Login login) {
        for (String tls : port % 10 == 1 ? contexts.keySet() : Set.of("without TLS")) {
            CLIENTS.execute(() -> {
                if (getsIn(header, contexts.get(tls), login)) {
                    System.out.println(
                            host + ":" + port + " admits " + who + " " + tls + (header.isEmpty() ? "" : ", by proxy"));
                }
            });
        }
    }

    /** @param tls null for none */
    private boolean getsIn(String header, SSLContext tls, Login login) {
        try (Socket plain = new Socket(host, port)) {
            plain.setSoTimeout(60_000);
            send(plain, header);
            return login.succeeds(tls == null ? plain : tls.getSocketFactory().createSocket(plain, host, port, true));
        } catch (IOException refused) {
            return false;
        }
    }

    private static void send(Socket socket, String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
    }

    private static boolean get(Socket socket, String path, String headers) throws IOException {
        send(socket, "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + headers + "\r\n");
        return new String(socket.getInputStream().readAllBytes(), ISO_8859_1).startsWith("HTTP/1.1 200");
    }

    private static boolean logIn(Socket socket, String mechanism, String response) throws IOException {
        send(socket, "AMQP\0\0\11\1");
        nextMethod(socket);
        String startOk = "\0\12\0\13\0\0\0\0" + (char) mechanism.length() + mechanism + "\0\0\0"
                + (char) response.length() + response + "\5en_US";
        send(socket, "\1\0\0\0\0\0" + (char) startOk.length() + startOk + "\316");
        return nextMethod(socket) == CONNECTION_TUNE;
    }

    private static int nextMethod(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        if (in.readByte() != 1) {
            throw new IOException("no method frame");
        }
        in.readShort();
        byte[] rest = new byte[in.readInt() + 1];
        in.readFully(rest);
        return ByteBuffer.wrap(rest).getInt();
    }

    private static SSLContext context(Path directory, boolean hasCertificate) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("ca", certificate(directory.resolve("ca.pem")));
        if (hasCertificate) {
            String pem = Files.readString(directory.resolve("client.key")).replaceAll("-----[A-Z ]+-----", "");
            store.setKeyEntry(
                    "client",
                    KeyFactory.getInstance("RSA")
                            .generatePrivate(new PKCS8EncodedKeySpec(
                                    Base64.getMimeDecoder().decode(pem))),
                    new char[0],
                    new Certificate[] {certificate(directory.resolve("client.pem"))});
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static Certificate certificate(Path file) throws Exception {
        try (InputStream in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }
}
