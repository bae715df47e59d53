package io.leveret.node.control.resource.access;

import io.leveret.model.ShortString;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.api.DeletionOperations;
import io.leveret.model.api.PermissionOperations;
import io.leveret.model.api.UserOperations;
import io.leveret.model.api.VhostOperations;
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
import io.leveret.node.control.resource.broker.ClusterFacts;
import java.util.List;
import java.util.function.UnaryOperator;

/** Routes for permissions and topic permissions. */
public final class PermissionResource {
    private final ResourceContext resources;

    public PermissionResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(PermissionOperations.LIST, request -> HandlerResponse.ok(listAll(image())))
                .add(PermissionOperations.GET, this::get)
                .add(PermissionOperations.SET, this::put)
                .add(PermissionOperations.CLEAR, request -> resources.submitAndRespond(request, deletion(request)))
                .add(
                        DeletionOperations.PERMISSION,
                        request -> ClusterFacts.previewDeletion(resources, deletion(request)))
                .add(VhostOperations.PERMISSIONS, this::listInVhost)
                .add(UserOperations.PERMISSIONS, this::listForUser)
                .add(PermissionOperations.LIST_TOPICS, request -> HandlerResponse.ok(listAllTopics(image())))
                .add(PermissionOperations.GET_TOPICS, this::getTopics)
                .add(PermissionOperations.SET_TOPIC, this::putTopic)
                .add(
                        PermissionOperations.CLEAR_TOPICS,
                        request -> resources.submitAndRespond(request, topicsDeletion(request)))
                .add(
                        DeletionOperations.TOPIC_PERMISSIONS,
                        request -> ClusterFacts.previewDeletion(resources, topicsDeletion(request)))
                .add(
                        PermissionOperations.CLEAR_TOPIC,
                        request -> resources.submitAndRespond(request, topicDeletion(request)))
                .add(
                        DeletionOperations.TOPIC_PERMISSION,
                        request -> ClusterFacts.previewDeletion(resources, topicDeletion(request)))
                .add(VhostOperations.TOPIC_PERMISSIONS, this::listTopicsInVhost)
                .add(UserOperations.TOPIC_PERMISSIONS, this::listTopicsForUser);
    }

    private DefinitionsImage image() {
        return resources.cluster().image().definitions();
    }

    public static List<PermissionView> listAll(DefinitionsImage image) {
        return image.vhosts().keySet().stream()
                .flatMap(vhost -> image.permissions(vhost).stream())
                .map(PermissionResource::view)
                .toList();
    }

    public static List<TopicPermissionView> listAllTopics(DefinitionsImage image) {
        return image.vhosts().keySet().stream()
                .flatMap(vhost -> image.topicPermissions(vhost).stream())
                .map(PermissionResource::view)
                .toList();
    }

    private static PermissionView view(PermissionDefinition permission) {
        return new PermissionView(
                permission.user().value(),
                permission.vhost().value(),
                permission.configure(),
                permission.write(),
                permission.read());
    }

    private static TopicPermissionView view(TopicPermissionDefinition permission) {
        return new TopicPermissionView(
                permission.user().value(),
                permission.vhost().value(),
                permission.exchange(),
                permission.write(),
                permission.read());
    }

    private HandlerResponse get(ControlRequest request) {
        PermissionDefinition permission =
                image().permission(UserResource.name(request.pathParam("user")), request.vhost());
        if (permission == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.ok(view(permission));
    }

    private HandlerResponse listInVhost(ControlRequest request) {
        DefinitionsImage image = resources.requireVhost(request.vhost()).definitions();
        return HandlerResponse.ok(image.permissions(request.vhost()).stream()
                .map(PermissionResource::view)
                .toList());
    }

    private UserName requireUser(ControlRequest request, DefinitionsImage image) {
        UserName user = UserResource.name(request.pathParam("name"));
        if (image.user(user) == null) {
            throw ControlApiException.notFound();
        }
        return user;
    }

    private HandlerResponse listForUser(ControlRequest request) {
        DefinitionsImage image = image();
        String user = requireUser(request, image).value();
        return HandlerResponse.ok(
                listAll(image).stream().filter(view -> view.user().equals(user)).toList());
    }

    private void requireVhostAndUser(VhostName vhost, UserName user) {
        DefinitionsImage image = image();
        if (image.vhost(vhost) == null || image.user(user) == null) {
            throw ControlApiException.badRequest("vhost_or_user_not_found");
        }
    }

    private static String pattern(ControlRequest request, String field) {
        return validatePattern(field, request.requiredField(field).asString(""), UnaryOperator.identity());
    }

    /**
     * Returns the pattern, or rejects the request if it is not a supported regular expression once its variables are
     * expanded. {@code field} is configure, write or read.
     */
    public static String validatePattern(String field, String pattern, UnaryOperator<String> expander) {
        PolicyValidation.checkPattern(expander.apply(pattern)).ifPresent(error -> {
            throw ControlApiException.badRequest(
                    error.replace("pattern should be", field + " '" + pattern + "' should be a"));
        });
        return pattern;
    }

    private HandlerResponse put(ControlRequest request) {
        UserName user = UserResource.name(request.pathParam("user"));
        PermissionDefinition permission = new PermissionDefinition(
                user,
                request.vhost(),
                pattern(request, "configure"),
                pattern(request, "write"),
                pattern(request, "read"));
        requireVhostAndUser(request.vhost(), user);
        return resources.submitAndRespond(request, new DefinitionChange.PutPermission(permission));
    }

    private DefinitionChange deletion(ControlRequest request) {
        UserName user = UserResource.name(request.pathParam("user"));
        if (image().permission(user, request.vhost()) == null) {
            throw ControlApiException.notFound();
        }
        return new DefinitionChange.DeletePermission(user, request.vhost());
    }

    private HandlerResponse getTopics(ControlRequest request) {
        List<TopicPermissionView> permissions = image().topicPermissions(request.vhost()).stream()
                .filter(permission -> permission.user().value().equals(request.pathParam("user")))
                .map(PermissionResource::view)
                .toList();
        if (permissions.isEmpty()) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.ok(permissions);
    }

    private HandlerResponse listTopicsInVhost(ControlRequest request) {
        DefinitionsImage image = resources.requireVhost(request.vhost()).definitions();
        return HandlerResponse.ok(image.topicPermissions(request.vhost()).stream()
                .map(PermissionResource::view)
                .toList());
    }

    private HandlerResponse listTopicsForUser(ControlRequest request) {
        DefinitionsImage image = image();
        String user = requireUser(request, image).value();
        return HandlerResponse.ok(listAllTopics(image).stream()
                .filter(view -> view.user().equals(user))
                .toList());
    }

    private HandlerResponse putTopic(ControlRequest request) {
        UserName user = UserResource.name(request.pathParam("user"));
        UnaryOperator<String> expander = pattern -> TopicPattern.expand(pattern, user, request.vhost());
        TopicPermissionDefinition permission = new TopicPermissionDefinition(
                user,
                request.vhost(),
                ShortString.checked(
                        "exchange name", request.requiredField("exchange").asString("")),
                validatePattern("write", request.requiredField("write").asString(""), expander),
                validatePattern("read", request.requiredField("read").asString(""), expander));
        requireVhostAndUser(request.vhost(), user);
        return resources.submitAndRespond(request, new DefinitionChange.PutTopicPermission(permission));
    }

    private DefinitionChange topicsDeletion(ControlRequest request) {
        getTopics(request);
        return new DefinitionChange.DeleteTopicPermission(
                UserResource.name(request.pathParam("user")), request.vhost(), null);
    }

    private static DefinitionChange topicDeletion(ControlRequest request) {
        return new DefinitionChange.DeleteTopicPermission(
                UserResource.name(request.pathParam("user")), request.vhost(), request.pathParam("exchange"));
    }
}
