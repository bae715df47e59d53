package io.leveret.model.definition;

import io.leveret.model.VhostName;
import java.util.List;

/** A vhost as declared. */
public record VhostDefinition(VhostName name, String description, List<String> tags) {}
