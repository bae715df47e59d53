package io.leveret.model.definition;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;

/** A user's permissions in a vhost, as regular expressions over resource names. An empty pattern matches only "". */
public record PermissionDefinition(UserName user, VhostName vhost, String configure, String write, String read) {}
