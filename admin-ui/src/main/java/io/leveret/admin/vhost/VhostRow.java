package io.leveret.admin.vhost;

import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.view.VhostView;

/** A vhost, formatted for the vhost list and for the header of its detail page. */
public record VhostRow(VhostView vhost) {
    public String name() {
        return vhost.name();
    }

    public String link() {
        return Paths.vhost(vhost.name());
    }

    public String ready() {
        return Formats.number(vhost.ready());
    }

    public String unacked() {
        return Formats.number(vhost.unacked());
    }

    public String nodes() {
        long running =
                vhost.clusterState().values().stream().filter("running"::equals).count();
        return "runs on " + Formats.count(running, "node");
    }
}
