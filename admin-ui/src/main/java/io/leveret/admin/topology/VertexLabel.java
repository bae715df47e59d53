package io.leveret.admin.topology;

import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.PercentEncoding;
import io.leveret.model.control.Topology;
import org.jspecify.annotations.Nullable;

/** An exchange or a queue in words and links. */
public record VertexLabel(String vhost, Topology.Vertex vertex) {
    public String name() {
        return vertex.isQueue() ? vertex.name() : Formats.exchange(vertex.name());
    }

    public String kind() {
        return vertex.isQueue() ? "queue" : "exchange";
    }

    public boolean isMissing() {
        return vertex.type() == null;
    }

    /** "topic exchange" */
    public String what() {
        return isMissing() ? "× " + kind() + " does not exist" : vertex.type() + " " + kind();
    }

    /** Its own page; null when it does not exist. */
    public @Nullable String link() {
        if (isMissing()) {
            return null;
        }
        return vertex.isQueue() ? Paths.queue(vhost, vertex.name()) : Paths.exchange(vhost, vertex.name());
    }

    /** The picture around it; null when it does not exist. */
    @Nullable
    String diagramLink() {
        return isMissing()
                ? null
                : "/topology?in=" + PercentEncoding.encode(vhost) + "&" + kind() + "="
                        + PercentEncoding.encode(vertex.name());
    }
}
