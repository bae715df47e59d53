package io.leveret.system.auth;

import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.impl.CredentialsProvider;
import com.rabbitmq.client.impl.CredentialsRefreshService;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/** A password or token that the test can replace on open connections, with {@code update-secret}. Thread-safe. */
final class RenewableSecret implements CredentialsProvider, CredentialsRefreshService {
    private final String user;
    private final Map<String, Callable<Boolean>> renewals = new ConcurrentHashMap<>();
    private volatile String secret;

    RenewableSecret(String user, String secret) {
        this.user = user;
        this.secret = secret;
    }

    void applyTo(ConnectionFactory factory) {
        factory.setCredentialsProvider(this);
        factory.setCredentialsRefreshService(this);
    }

    /** Sends the secret on each open connection, and returns whether the broker accepted it on all of them. */
    boolean renew(String next) throws Exception {
        secret = next;
        boolean isAccepted = true;
        for (Callable<Boolean> renewal : renewals.values()) {
            isAccepted &= renewal.call();
        }
        return isAccepted;
    }

    @Override
    public String getUsername() {
        return user;
    }

    @Override
    public String getPassword() {
        return secret;
    }

    /** The client library registers a connection only if its secret expires. */
    @Override
    public Duration getTimeBeforeExpiration() {
        return Duration.ofHours(1);
    }

    @Override
    public String register(CredentialsProvider credentials, Callable<Boolean> renewal) {
        String id = UUID.randomUUID().toString();
        renewals.put(id, renewal);
        return id;
    }

    @Override
    public void unregister(CredentialsProvider credentials, String id) {
        renewals.remove(id);
    }

    @Override
    public boolean isApproachingExpiration(Duration left) {
        return false;
    }
}
