package io.leveret.node.passive;

import io.leveret.model.UserName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Makes the definitions of a passive vhost equal to those of the active one. One thread; the methods block. */
final class DefinitionFollower {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Stores the names of the users who came from the active cluster. */
    @FunctionalInterface
    interface Users {
        void store(List<String> names) throws LinkException;
    }

    private final LocalVhost local;
    private final Users stored;
    private VhostDefinitions wanted;
    private Set<String> queues = Set.of();
    private long digest;

    /** The active cluster's users as they were copied last. Two links may bring one user, and must not undo each other for ever. */
    private DefinitionsImage copiedUsers = DefinitionsImage.EMPTY;

    private Set<UserName> copiedNames = Set.of();

    /** The local image that needs no change, or whose changes were refused. */
    private @Nullable DefinitionsImage checked;

    private long checkedAtNanos;
    private @Nullable String fault;

    DefinitionFollower(LocalVhost local, Users stored) {
        this.local = local;
        this.stored = stored;
        this.wanted = new VhostDefinitions(DefinitionsImage.EMPTY, local.name());
    }

    long digest() {
        return digest;
    }

    /** Those of the active vhost. */
    Set<String> queues() {
        return queues;
    }

    /** Why a definition cannot follow. */
    @Nullable
    String fault() {
        return fault;
    }

    /** @param changed null if the active side has the same as before */
    void follow(LinkAnswer.@Nullable Snapshot changed) throws LinkException {
        long now = local.node().clock().nanoTime();
        if (changed != null) {
            wanted = VhostDefinitions.of(changed, local.name());
            queues = wanted.queues();
            digest = changed.digest();
        } else if (here() == checked && (fault == null || now - checkedAtNanos < RETRY_NANOS)) {
            return;
        }
        checked = here();
        checkedAtNanos = now;
        Set<UserName> users = followedUsers();
        List<Optional<String>> refusals = List.of(
                local.define(userChanges(users)),
                remove(wanted.removals(here(), users)),
                local.define(wanted.additions(here(), users)),
                local.define(userDeletions(users)));
        copiedUsers = wanted.image();
        copiedNames = users;
        fault = refusals.stream()
                .flatMap(Optional::stream)
                .findFirst()
                .map(each -> "definition sync failed: " + each)
                .orElse(null);
    }

    private DefinitionsImage here() {
        return local.node().store().image();
    }

    private Set<UserName> followedUsers() throws LinkException {
        Set<UserName> users = wanted.users();
        List<String> before = local.replication().users();
        before.stream()
                .map(UserName::new)
                .filter(each -> here().user(each) != null)
                .forEach(users::add);
        List<String> names = users.stream().map(UserName::value).toList();
        if (!names.equals(before)) {
            stored.store(names);
        }
        return users;
    }

    private List<DefinitionChange> userChanges(Set<UserName> users) {
        return users.stream()
                .filter(each -> wanted.image().user(each) != null)
                .filter(each -> here().user(each) == null
                        || !copiedNames.contains(each)
                        || !wanted.ofUser(each, copiedUsers).isEmpty())
                .flatMap(each -> wanted.ofUser(each, here()).stream())
                .toList();
    }

    /** A user with permissions in another vhost here stays for that one. */
    private List<DefinitionChange> userDeletions(Set<UserName> users) {
        DefinitionsImage image = here();
        return users.stream()
                .filter(each -> wanted.image().user(each) == null)
                .filter(user -> image.vhosts().keySet().stream().allMatch(each -> image.permission(user, each) == null))
                .<DefinitionChange>map(DefinitionChange.DeleteUser::new)
                .toList();
    }

    /** Until the copy has been complete, a queue that the active side lacks may have the only copies of its messages. */
    private Optional<String> remove(List<DefinitionChange> removals) throws LinkException {
        if (local.replication().copied().untilMillis() == 0) {
            setAside(removals, "the active cluster does not have their queue");
        }
        return local.define(removals);
    }

    /** Deletes all queues, whose ids mean nothing in a new pair. Their messages are set aside. */
    void clear() throws LinkException {
        List<DefinitionChange> removals = new VhostDefinitions(here(), local.name()).withoutQueues();
        setAside(removals, "they were here before this vhost became passive");
        Optional<String> refusal = local.define(removals);
        if (refusal.isPresent()) {
            throw new LinkException(refusal.get());
        }
    }

    private void setAside(List<DefinitionChange> removals, String reason) throws LinkException {
        DefinitionsImage image = here();
        for (DefinitionChange each : removals) {
            DefinitionChange.Applied applied = each.applyTo(image);
            image = applied.image();
            for (QueueDefinition queue : applied.delta().queuesDeleted()) {
                local.setAsideAll(queue.name().value(), reason);
            }
        }
    }
}
