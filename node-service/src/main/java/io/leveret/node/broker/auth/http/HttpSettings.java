package io.leveret.node.broker.auth.http;

import io.leveret.node.broker.auth.httpclient.WebAddress;
import io.leveret.node.tls.ClientTls;
import java.time.Duration;
import java.util.List;

/** The settings of the HTTP backend ({@code auth_http.*}). */
public record HttpSettings(
        boolean isPost,
        WebAddress user,
        WebAddress vhost,
        WebAddress resource,
        WebAddress topic,
        Duration connectTimeout,
        Duration requestTimeout,
        ClientTls tls,
        List<String> tlsVersions) {}
