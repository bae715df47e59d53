package io.leveret.model.definition;

import io.leveret.model.VhostName;
import java.util.List;

/** A vhost with its description and tags. */
public record VhostDefinition(VhostName name, String description, List<String> tags) {}
