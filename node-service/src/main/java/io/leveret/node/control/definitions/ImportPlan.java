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
 * The changes that an import needs. Each is tried on a private image, by the rules that the cluster will apply. So all
 * results are known before anything changes, and what is there already is never proposed. Pure; one thread.
 */
final class ImportPlan {
    private final List<List<Step>> rounds = new ArrayList<>();
    private DefinitionsImage image;

    /** The round for the next change of the current object. */
    private int round;

    /** A change, and the object in the file that requires it. */
    record Step(ImportEntry entry, DefinitionChange change) {}

    ImportPlan(DefinitionsImage image) {
        this.image = image;
    }

    /** The definitions after the changes so far. */
    DefinitionsImage image() {
        return image;
    }

    /** A change may need those of earlier rounds. Within a round the order does not matter. */
    List<List<Step>> rounds() {
        return rounds;
    }

    /** Plans objects that do not need each other. The reader refuses an object by throwing. */
    void planEach(List<ImportEntry> entries, Consumer<ImportEntry> reader) {
        int firstRound = rounds.size();
        for (ImportEntry entry : entries) {
            round = firstRound;
            try {
                if (!entry.isOmitted()) {
                    reader.accept(entry);
                }
            } catch (IllegalArgumentException | ControlApiException e) {
                entry.refuse(String.valueOf(e.getMessage()));
            }
        }
    }

    /** As {@link #planEach}, for objects that replace others of their name: the last one counts. */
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

    /** The vhost of an object, which must exist by now. */
    VhostName requireVhost(ImportEntry entry) {
        VhostName vhost = entry.vhost();
        if (image.vhost(vhost) == null) {
            throw new IllegalArgumentException(
                    "vhost '" + vhost + "' does not exist. Add it to the vhosts of the file");
        }
        return vhost;
    }

    /** Adds the change that makes an object. If it is not possible, the object is refused. */
    void add(ImportEntry entry, DefinitionChange change) {
        add(entry, change, Result.CREATED, entry::refuse);
    }

    /** Adds the change that makes an object. @param onRefused hears why it is not possible */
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
            if (round == rounds.size()) {
                rounds.add(new ArrayList<>());
            }
            rounds.get(round++).add(new Step(entry, change));
        }
    }

    /** Adds a change for a part of an object, such as a limit of a user. */
    void addUpdate(ImportEntry entry, DefinitionChange change) {
        add(entry, change, Result.UPDATED, entry::refuse);
    }
}
