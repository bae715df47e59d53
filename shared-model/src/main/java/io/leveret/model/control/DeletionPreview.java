package io.leveret.model.control;

import java.util.List;

/**
 * What deleting an object would do.
 *
 * @param effects the effects, worst first; empty if nothing would behave differently
 */
public record DeletionPreview(List<SettingsChange> effects) {}
