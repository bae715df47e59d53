package io.leveret.admin.topology;

import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.PercentEncoding;
import io.leveret.model.control.Topology;
import org.jspecify.annotations.Nullable;

/** The display text and links for an exchange or queue in the diagram. */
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

    /** Describes the vertex, such as "topic exchange". */
    public String what() {
        return isMissing() ? "× " + kind() + " does not exist" : vertex.type() + " " + kind();
    }

    /** Returns a link to the object's page, or null if it does not exist. */
    public @Nullable String link() {
        if (isMissing()) {
            return null;
        }
        return vertex.isQueue() ? Paths.queue(vhost, vertex.name()) : Paths.exchange(vhost, vertex.name());
    }

    /** Returns a link to the diagram centred on the object, or null if it does not exist. */
    @Nullable
    String diagramLink() {
        return isMissing()
                ? null
                : "/topology?in=" + PercentEncoding.encode(vhost) + "&" + kind() + "="
                        + PercentEncoding.encode(vertex.name());
    }
}
