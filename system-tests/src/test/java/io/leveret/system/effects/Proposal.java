package io.leveret.system.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.control.SettingsChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an entry point says about a change before it is made.
 *
 * @param effects the effects, if the entry point returns JSON
 * @param lines the text of each effect, if it addresses people
 * @param commit makes the change through the same entry point
 */
record Proposal(EntryPoint entryPoint, @Nullable List<SettingsChange> effects, List<String> lines, Action commit) {
    enum EntryPoint {
        POLICY_API,
        DELETION_API,
        IMPORT_API,
        PLAN_API,
        POLICY_COMMAND,
        IMPORT_COMMAND,
        PLAN_COMMAND,
        POLICY_FORM,
        UNDO,
        DELETION_PAGE,
        DEFINITIONS_PAGE
    }

    interface Action {
        void run() throws Exception;
    }

    static Proposal ofEffects(EntryPoint entryPoint, List<SettingsChange> effects, Action commit) {
        return new Proposal(entryPoint, effects, List.of(), commit);
    }

    static Proposal ofLines(EntryPoint entryPoint, List<String> lines, Action commit) {
        return new Proposal(entryPoint, null, lines, commit);
    }

    void assertReports(List<SettingsChange> expected) {
        if (effects != null) {
            assertThat(effects).as("the effects of %s", entryPoint).containsExactlyElementsOf(expected);
            return;
        }
        assertThat(lines).as("the effects of %s", entryPoint).hasSameSizeAs(expected);
        for (int i = 0; i < lines.size(); i++) {
            assertThat(lines.get(i))
                    .as("effect %d of %s", i + 1, entryPoint)
                    .startsWith(expected.get(i).severity().label())
                    .contains(expected.get(i).sentence());
        }
    }
}
