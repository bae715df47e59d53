package io.leveret.admin.web.api;

import io.leveret.admin.security.SignedInUser;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.ConsumerView;
import io.leveret.model.view.ParameterView;
import io.leveret.model.view.VhostScoped;
import io.leveret.model.view.VhostView;
import java.util.List;

/** Decides which of the objects in a node's response a user of the HTTP API may see. */
public final class Visibility {
    private Visibility() {}

    public static <T> List<T> filter(List<T> objects, SignedInUser user) {
        return objects.stream().filter(object -> isVisible(object, user)).toList();
    }

    /** Returns the object, or refuses the request. A hidden parameter looks as if it did not exist. */
    public static <T> T require(T object, SignedInUser user) {
        if (!isVisible(object, user)) {
            throw object instanceof ParameterView
                    ? ApiException.notFound()
                    : ApiAccessInterceptor.denied("User not authorised to access object");
        }
        return object;
    }

    private static boolean isVisible(Object object, SignedInUser user) {
        if (object instanceof ConnectionView connection) {
            return user.maySeeClientsOf(connection.user());
        } else if (object instanceof ChannelView channel) {
            return user.maySeeClientsOf(channel.user());
        } else if (object instanceof ConsumerView consumer) {
            return user.maySeeClientsOf(consumer.channel().user());
        } else if (object instanceof VhostView vhost) {
            return user.mayList(vhost.name());
        } else if (object instanceof ParameterView parameter) {
            return user.isAdministrator()
                    || (user.maySee(parameter.vhost())
                            && !ParameterDefinition.isStandbyLink(parameter.component(), parameter.value()));
        }
        return !(object instanceof VhostScoped scoped) || user.maySee(scoped.vhost());
    }
}
