package io.leveret.node.control.definitions;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names what the cluster has and a plan leaves alone: the objects that the file lacks and that are not to be pruned, and the
 * fields that it omits. There is at most one line for each kind of object in each vhost. Deterministic, and not thread-safe.
 */
final class UnmanagedObjects {
    private static final String VHOST_LIMITS = ParameterDefinition.VHOST_LIMITS + "/limits";

    private final DefinitionsFile file;
    private final FileIndex index;
    private final DefinitionsImage image;
    private final Set<String> prunedKinds;
    private final List<String> lines = new ArrayList<>();
    private final Set<String> missingSections = new LinkedHashSet<>();

    /** @param image the definitions after all changes, including removals */
    UnmanagedObjects(DefinitionsFile file, FileIndex index, DefinitionsImage image, Set<String> prunedKinds) {
        this.file = file;
        this.index = index;
        this.image = image;
        this.prunedKinds = prunedKinds;
    }

    List<String> describe() {
        for (OmittedField field : OmittedField.values()) {
            List<String> names = file.entries(field.section()).stream()
                    .filter(entry -> entry.keeps(field))
                    .map(ImportEntry::name)
                    .toList();
            if (!names.isEmpty()) {
                lines.add(field.describe(names));
            }
        }
        Set<String> named = file.namedVhosts();
        if (!file.hasTargetVhost()) {
            addClusterWide("users", image.users().keySet().stream().map(UserName::value));
            addClusterWide("global_parameters", image.globalParameters().keySet().stream());
            addClusterWide("vhosts", image.vhosts().keySet().stream().map(VhostName::value));
        }
        image.vhosts().keySet().stream()
                .filter(vhost -> named.contains(vhost.value()))
                .forEach(this::addVhost);
        if (!missingSections.isEmpty()) {
            lines.add(String.join(", ", missingSections) + ", because the file has no such list");
        }
        return lines;
    }

    private void addClusterWide(String section, Stream<String> existing) {
        Set<String> listed =
                file.entries(section).stream().map(ImportEntry::name).collect(Collectors.toSet());
        add(section, "", existing.filter(name -> !listed.contains(name)).toList(), "");
    }

    private void addVhost(VhostName vhost) {
        String place = " in vhost '" + vhost + "'";
        for (String kind : DefinitionsPlan.PRUNABLE_KINDS) {
            if (!prunedKinds.contains(kind) && !(file.hasTargetVhost() && kind.endsWith("permissions"))) {
                add(kind, place, unlisted(kind, vhost).toList(), ". To remove, prune " + kind);
            }
        }
        Stream<String> queues = image.queues(vhost).values().stream()
                .filter(RuntimeObjects::includes)
                .map(queue -> queue.name().value())
                .filter(name -> file.hasSection("queues") && !index.has("queues", vhost, name));
        Stream<String> exchanges = image.exchanges(vhost).values().stream()
                .filter(RuntimeObjects::includes)
                .map(exchange -> exchange.name().value())
                .filter(name -> file.hasSection("exchanges") && !index.has("exchanges", vhost, name));
        long temporary = queues.count() + exchanges.count();
        if (temporary > 0) {
            lines.add(
                    temporary == 1
                            ? "1 temporary queue or exchange" + place + ", with its bindings"
                            : temporary + " temporary queues or exchanges" + place + ", with their bindings");
        }
    }

    private Stream<String> unlisted(String kind, VhostName vhost) {
        return switch (kind) {
            case "parameters" ->
                image.parameters(vhost).stream()
                        .filter(parameter -> !index.has(kind, vhost, parameter.component(), parameter.name()))
                        .map(parameter -> parameter.component() + "/" + parameter.name());
            case "bindings" ->
                image.exchanges(vhost).values().stream()
                        .flatMap(exchange -> image.bindingsFrom(exchange.name()).stream())
                        .filter(binding -> !index.isTemporary(binding, image) && !index.has(binding))
                        .map(FileIndex::nameOf);
            case "topic_permissions" ->
                image.topicPermissions(vhost).stream()
                        .filter(permission ->
                                !index.has(kind, vhost, permission.user().value(), permission.exchange()))
                        .map(permission -> permission.user().value() + " at " + permission.exchange());
            default -> names(kind, vhost).filter(name -> !index.has(kind, vhost, name));
        };
    }

    private Stream<String> names(String kind, VhostName vhost) {
        return switch (kind) {
            case "policies" -> image.policies(vhost).keySet().stream();
            case "operator_policies" -> image.operatorPolicies(vhost).keySet().stream();
            case "permissions" ->
                image.permissions(vhost).stream()
                        .map(permission -> permission.user().value());
            case "queues" ->
                image.queues(vhost).values().stream()
                        .filter(queue -> !RuntimeObjects.includes(queue))
                        .map(queue -> queue.name().value());
            case "exchanges" ->
                image.exchanges(vhost).values().stream()
                        .filter(exchange -> !RuntimeObjects.includes(exchange))
                        .map(exchange -> exchange.name().value())
                        .filter(DefinitionsExport::isExported);
            default -> throw new IllegalArgumentException("unknown kind " + kind);
        };
    }

    private void add(String kind, String place, List<String> names, String advice) {
        if (names.isEmpty()) {
            return;
        }
        String section = FileIndex.sectionOf(kind);
        // The entry of a vhost may stand for the parameter with its limits.
        if (file.hasSection(section) || (names.equals(List.of(VHOST_LIMITS)) && file.hasSection("vhosts"))) {
            String plural = kind.replace('_', ' ');
            String noun = names.size() == 1 ? plural.replaceFirst("ies$", "y").replaceFirst("s$", "") : plural;
            lines.add("%d %s%s that the file lacks: %s%s"
                    .formatted(names.size(), noun, place, NameList.of(names), advice));
        } else {
            missingSections.add(section);
        }
    }
}
