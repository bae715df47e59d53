package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.view.ImportedObject.Result;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.control.http.ControlApiException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The changes that an import of definitions requires. Each change is first applied to a private copy of the cluster's
 * definitions, so its result is known in advance and objects that already exist are not submitted again. Deterministic.
 * Not thread-safe.
 */
final class ImportPlan {
    private final List<Step> steps = new ArrayList<>();
    private DefinitionsImage image;

    /** A change, and the object in the file that requires it. */
    record Step(ImportEntry entry, DefinitionChange change) {}

    ImportPlan(DefinitionsImage image) {
        this.image = image;
    }

    /** Returns the definitions with all changes planned so far applied. */
    DefinitionsImage image() {
        return image;
    }

    /** Returns the changes in the order in which they were planned. A {@code ChangeSchedule} orders their submission. */
    List<Step> steps() {
        return steps;
    }

    /** Calls {@code reader} to plan each of the entries. If it throws, the entry is refused. */
    void planEach(List<ImportEntry> entries, Consumer<ImportEntry> reader) {
        for (ImportEntry entry : entries) {
            try {
                if (!entry.isOmitted()) {
                    reader.accept(entry);
                }
            } catch (IllegalArgumentException | ControlApiException e) {
                entry.refuse(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Like {@link #planEach}, but if several entries define the same object, only the last is used. */
    void planLastWins(List<ImportEntry> entries, Consumer<ImportEntry> reader) {
        Map<List<String>, ImportEntry> lastByIdentity = new HashMap<>();
        for (ImportEntry entry : entries) {
            ImportEntry earlier = lastByIdentity.put(entry.identity(), entry);
            if (earlier != null) {
                earlier.skip(entry.location() + " replaces it");
            }
        }
        planEach(entries, reader);
    }

    /** Returns the entry's vhost, which must already exist or be planned. */
    VhostName requireVhost(ImportEntry entry) {
        VhostName vhost = entry.vhost();
        if (image.vhost(vhost) == null) {
            throw new IllegalArgumentException(
                    "vhost '" + vhost + "' does not exist. Add it to the vhosts of the file");
        }
        return vhost;
    }

    /** Adds the change that creates an object. Refuses the entry if the change cannot be applied. */
    void add(ImportEntry entry, DefinitionChange change) {
        add(entry, change, Result.CREATED, entry::refuse);
    }

    /** Adds the change that creates an object, or passes the reason why it cannot be applied to {@code onRefused}. */
    void add(ImportEntry entry, DefinitionChange change, Consumer<String> onRefused) {
        add(entry, change, Result.CREATED, onRefused);
    }

    private void add(ImportEntry entry, DefinitionChange change, Result resultIfCreated, Consumer<String> onRefused) {
        DefinitionChange.AppliedChange applied = change.applyTo(image);
        Outcome outcome = applied.outcome();
        if (outcome.isRefused()) {
            onRefused.accept(outcome.requireRefusal().reason());
        } else if (outcome.kind() != Outcome.Kind.UNCHANGED) {
            image = applied.image();
            entry.recordResult(outcome.kind() == Outcome.Kind.CREATED ? resultIfCreated : Result.UPDATED);
            steps.add(new Step(entry, change));
        }
    }

    /** Adds a change to one attribute of an object, such as a user's limit. */
    void addUpdate(ImportEntry entry, DefinitionChange change) {
        add(entry, change, Result.UPDATED, entry::refuse);
    }
}
