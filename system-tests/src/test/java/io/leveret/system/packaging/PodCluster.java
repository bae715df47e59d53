package io.leveret.system.packaging;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.testing.ErrorLines;
import io.leveret.testing.LogFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The release "mq" as its clients see it: every node is behind the node ports of one service. Nodes are numbered as their pods. */
final class PodCluster extends BrokerCluster {
    static final int AMQP_PORT = 30_672;
    static final int HTTP_PORT = 31_672;

    private final Kubernetes kubernetes;

    PodCluster(Kubernetes kubernetes) throws IOException {
        super("kubernetes");
        this.kubernetes = kubernetes;
    }

    static String pod(int node) {
        return "mq-leveret-" + node;
    }

    /** Kubernetes deletes the log of a pod with the pod. */
    void keepLogs() throws Exception {
        for (String pod : kubernetes
                .shell("kubectl get pods -o name -l app.kubernetes.io/instance=mq")
                .lines()
                .toList()) {
            Path file = directory().resolve(pod.replace("pod/", "") + ".log");
            if (!Files.exists(file)) {
                ErrorLines.watch(new LogFile(file));
            }
            kubernetes.attempt("kubectl logs -c leveret " + pod + " >>'" + file + "'");
        }
    }

    @Override
    public int leader(String queue) throws Exception {
        String name = get("/api/queues/%2F/" + queue).path("node").asString();
        return Integer.parseInt(name.replaceFirst("rabbit@mq-leveret-(\\d+)\\..*", "$1"));
    }

    @Override
    public String host(int node) {
        return kubernetes.address();
    }

    @Override
    public int amqpPort(int node) {
        return AMQP_PORT;
    }

    @Override
    public String nodeName(int node) {
        return "rabbit@" + pod(node) + ".mq-leveret-headless.default.svc.cluster.local";
    }

    @Override
    public void launch(int node) {
        throw new UnsupportedOperationException("the StatefulSet starts the pods");
    }

    @Override
    public boolean isUsable(int node) throws InterruptedException {
        return kubernetes
                        .attempt("kubectl wait --timeout 0 --for condition=Ready pod/" + pod(node))
                        .status()
                == 0;
    }

    @Override
    public Answer api(String method, String path, String body) throws IOException, InterruptedException {
        return request("http://" + kubernetes.address() + ":" + HTTP_PORT + path, method, body, Duration.ofSeconds(10));
    }
}
