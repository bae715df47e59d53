package io.leveret.node.control.effects;

import io.leveret.model.control.Behaviour;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.control.SettingsChange.KeyChange;
import java.util.List;

/** What the objects of one {@link SettingsChange} have in common. Immutable. */
record Effect(
        Behaviour behaviour, String kind, String effect, List<KeyChange> keys, List<String> reasons, Wording wording) {
    /** Creates an effect that has no keys. */
    static Effect of(Behaviour behaviour, String kind, Wording wording) {
        return new Effect(behaviour, kind, SettingsChange.AFFECTED, List.of(), List.of(), wording);
    }

    static Effect ofDeletion(Behaviour behaviour, String kind, Wording wording) {
        return new Effect(behaviour, kind, SettingsChange.DELETED, List.of(), List.of(), wording);
    }
}
