package io.leveret.node.config;

import io.leveret.model.Networks;
import java.net.InetAddress;

/** A configured host, and the local IP address that it stands for, which can change at runtime. Thread-safe. */
public final class ListenAddress {
    private final String host;
    private volatile String ip;

    ListenAddress(String host, String ip) {
        this.host = host;
        this.ip = ip;
    }

    public String host() {
        return host;
    }

    public String ip() {
        return ip;
    }

    public boolean isLoopback() {
        return Networks.address(ip).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    /** Sets the address for ports that are opened from now on. */
    public void update(String newIp) {
        ip = newIp;
    }
}
