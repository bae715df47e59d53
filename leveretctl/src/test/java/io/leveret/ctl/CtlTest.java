package io.leveret.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.ControlVersion;
import io.leveret.model.control.Receivers;
import io.leveret.model.settings.Cookie;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Runs commands with a fake node, which gives prepared answers to signed requests. */
public abstract class CtlTest {
    protected static final String SECRET = Cookie.secret("clover");

    public final Map<String, String> answers = new HashMap<>();
    public final List<String> requests = new ArrayList<>();
    public final Map<String, String> responseHeaders = new HashMap<>();
    public HttpServer server;
    public volatile int version = ControlVersion.CURRENT;
    /** Runs after the response to a signed request is chosen, so it can change the next one. */
    public volatile Runnable afterRequest = () -> {};

    /** The exit status and the output of a run. */
    public record Run(int status, String out, String err) {}

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/control", this::answer);
        server.start();
        answers.put("GET /node", "200 {\"state\":\"running\"}");
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        exchange.getResponseHeaders().set(Receivers.HEADER, "fake");
        exchange.getResponseHeaders().set(ControlVersion.HEADER, String.valueOf(version));
        if (!Receivers.isFor("fake", exchange.getRequestHeaders().getFirst(ControlSignature.NONCE_HEADER))) {
            exchange.sendResponseHeaders(Receivers.MISDIRECTED, -1);
            exchange.close();
            return;
        }
        String target = exchange.getRequestURI().toString();
        ControlSignature.Request signed = new ControlSignature.Request(
                exchange.getRequestMethod(),
                target,
                "",
                exchange.getRequestHeaders().getFirst(ControlSignature.TIME_HEADER),
                exchange.getRequestHeaders().getFirst(ControlSignature.NONCE_HEADER));
        boolean isSigned = new ControlSignature(SECRET)
                .matches(signed, body, exchange.getRequestHeaders().getFirst(ControlSignature.SIGNATURE_HEADER));
        String request = exchange.getRequestMethod() + " " + target.substring("/control".length());
        requests.add(request + (body.length == 0 ? "" : " " + new String(body, UTF_8)));
        String answer = !isSigned
                ? "401 {\"error\":\"" + ControlSignature.REFUSED + "\",\"reason\":\"another secret\"}"
                : answers.getOrDefault(request, "404 {\"error\":\"Object Not Found\",\"reason\":\"Not Found\"}");
        responseHeaders.forEach(exchange.getResponseHeaders()::set);
        afterRequest.run();
        byte[] bytes = answer.substring(3).strip().getBytes(UTF_8);
        exchange.sendResponseHeaders(Integer.parseInt(answer.substring(0, 3)), bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    public Run run(String... arguments) {
        return run(SECRET, arguments);
    }

    Run run(String secret, String[] arguments) {
        return run(Map.of("LEVERET_SECRET", secret), arguments);
    }

    public Run run(Map<String, String> variables, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("LEVERET_CONTROL", "127.0.0.1:" + server.getAddress().getPort());
        environment.put("LEVERET_CTL_NAME", "rabbitmqctl");
        int status = new LeveretCtl(environment, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8))
                .run(arguments);
        return new Run(status, out.toString(UTF_8), err.toString(UTF_8));
    }
}
