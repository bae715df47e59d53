package io.leveret.node.control.resource.access;

import io.leveret.model.ShortString;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.PolicyValidation;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.view.PermissionView;
import io.leveret.model.view.TopicPermissionView;
import io.leveret.node.broker.auth.TopicPattern;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import java.util.List;
import java.util.function.UnaryOperator;

/** Permissions and topic permissions. */
public final class PermissionResource {
    private final ResourceContext resources;

    public PermissionResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "permissions", request -> HandlerResponse.of(all(image())))
                .add("GET", "permissions/{vhost}/{user}", this::one)
                .add("PUT", "permissions/{vhost}/{user}", this::put)
                .add("DELETE", "permissions/{vhost}/{user}", this::delete)
                .add("GET", "vhosts/{vhost}/permissions", this::ofVhost)
                .add("GET", "users/{user}/permissions", this::ofUser)
                .add("GET", "topic-permissions", request -> HandlerResponse.of(allTopics(image())))
                .add("GET", "topic-permissions/{vhost}/{user}", this::topicsOf)
                .add("PUT", "topic-permissions/{vhost}/{user}", this::putTopic)
                .add("DELETE", "topic-permissions/{vhost}/{user}", this::deleteTopics)
                .add("DELETE", "topic-permissions/{vhost}/{user}/{exchange}", this::deleteTopic)
                .add("GET", "vhosts/{vhost}/topic-permissions", this::topicsOfVhost)
                .add("GET", "users/{user}/topic-permissions", this::topicsOfUser);
    }

    private DefinitionsImage image() {
        return resources.cluster().image().definitions();
    }

    public static List<PermissionView> all(DefinitionsImage image) {
        return image.vhosts().keySet().stream()
                .flatMap(vhost -> image.permissions(vhost).stream())
                .map(PermissionResource::view)
                .toList();
    }

    public static List<TopicPermissionView> allTopics(DefinitionsImage image) {
        return image.vhosts().keySet().stream()
                .flatMap(vhost -> image.topicPermissions(vhost).stream())
                .map(PermissionResource::view)
                .toList();
    }

    private static PermissionView view(PermissionDefinition each) {
        return new PermissionView(
                each.user().value(), each.vhost().value(), each.configure(), each.write(), each.read());
    }

    private static TopicPermissionView view(TopicPermissionDefinition each) {
        return new TopicPermissionView(
                each.user().value(), each.vhost().value(), each.exchange(), each.write(), each.read());
    }

    private HandlerResponse one(ControlRequest request) {
        PermissionDefinition found = image().permission(UserResource.name(request.part("user")), request.vhost());
        if (found == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.of(view(found));
    }

    private HandlerResponse ofVhost(ControlRequest request) {
        DefinitionsImage image = resources.imageWith(request.vhost()).definitions();
        return HandlerResponse.of(image.permissions(request.vhost()).stream()
                .map(PermissionResource::view)
                .toList());
    }

    private UserName knownUser(ControlRequest request, DefinitionsImage image) {
        UserName user = UserResource.name(request.part("user"));
        if (image.user(user) == null) {
            throw ControlApiException.notFound();
        }
        return user;
    }

    private HandlerResponse ofUser(ControlRequest request) {
        DefinitionsImage image = image();
        String user = knownUser(request, image).value();
        return HandlerResponse.of(
                all(image).stream().filter(each -> each.user().equals(user)).toList());
    }

    private void checkBoth(VhostName vhost, UserName user) {
        DefinitionsImage image = image();
        if (image.vhost(vhost) == null || image.user(user) == null) {
            throw ControlApiException.badRequest("vhost_or_user_not_found");
        }
    }

    private static String pattern(ControlRequest request, String member) {
        return checked(member, request.required(member).asString(""), UnaryOperator.identity());
    }

    /**
     * The pattern, if it is a regular expression that a node can match. Otherwise the request is refused.
     *
     * @param member what the pattern is for: configure, write or read
     * @param expanded replaces the variables in a pattern, to check the resulting expression
     */
    public static String checked(String member, String pattern, UnaryOperator<String> expanded) {
        PolicyValidation.checkPattern(expanded.apply(pattern)).ifPresent(fault -> {
            throw ControlApiException.badRequest(
                    fault.replace("pattern should be", member + " '" + pattern + "' should be a"));
        });
        return pattern;
    }

    private HandlerResponse put(ControlRequest request) {
        UserName user = UserResource.name(request.part("user"));
        PermissionDefinition permission = new PermissionDefinition(
                user,
                request.vhost(),
                pattern(request, "configure"),
                pattern(request, "write"),
                pattern(request, "read"));
        checkBoth(request.vhost(), user);
        return resources.put(request, new DefinitionChange.PutPermission(permission));
    }

    private HandlerResponse delete(ControlRequest request) {
        UserName user = UserResource.name(request.part("user"));
        if (image().permission(user, request.vhost()) == null) {
            throw ControlApiException.notFound();
        }
        return resources.put(request, new DefinitionChange.DeletePermission(user, request.vhost()));
    }

    private HandlerResponse topicsOf(ControlRequest request) {
        List<TopicPermissionView> found = image().topicPermissions(request.vhost()).stream()
                .filter(each -> each.user().value().equals(request.part("user")))
                .map(PermissionResource::view)
                .toList();
        if (found.isEmpty()) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.of(found);
    }

    private HandlerResponse topicsOfVhost(ControlRequest request) {
        DefinitionsImage image = resources.imageWith(request.vhost()).definitions();
        return HandlerResponse.of(image.topicPermissions(request.vhost()).stream()
                .map(PermissionResource::view)
                .toList());
    }

    private HandlerResponse topicsOfUser(ControlRequest request) {
        DefinitionsImage image = image();
        String user = knownUser(request, image).value();
        return HandlerResponse.of(allTopics(image).stream()
                .filter(each -> each.user().equals(user))
                .toList());
    }

    private HandlerResponse putTopic(ControlRequest request) {
        UserName user = UserResource.name(request.part("user"));
        UnaryOperator<String> expanded = pattern -> TopicPattern.expand(pattern, user, request.vhost());
        TopicPermissionDefinition permission = new TopicPermissionDefinition(
                user,
                request.vhost(),
                ShortString.checked(
                        "exchange name", request.required("exchange").asString("")),
                checked("write", request.required("write").asString(""), expanded),
                checked("read", request.required("read").asString(""), expanded));
        checkBoth(request.vhost(), user);
        return resources.put(request, new DefinitionChange.PutTopicPermission(permission));
    }

    private HandlerResponse deleteTopics(ControlRequest request) {
        topicsOf(request);
        return resources.put(
                request,
                new DefinitionChange.DeleteTopicPermission(
                        UserResource.name(request.part("user")), request.vhost(), null));
    }

    private HandlerResponse deleteTopic(ControlRequest request) {
        return resources.put(
                request,
                new DefinitionChange.DeleteTopicPermission(
                        UserResource.name(request.part("user")), request.vhost(), request.part("exchange")));
    }
}
