/** The states of shovels: the HTTP API and the management UI. */
@NullMarked
package io.leveret.admin.shovel;

import org.jspecify.annotations.NullMarked;
