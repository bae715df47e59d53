package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;

/** Identifies the connection that owns a channel or an exclusive queue. */
public record ConnectionReference(
        String name,
        @JsonProperty("peer_host") String peerHost,
        @JsonProperty("peer_port") int peerPort) {}
