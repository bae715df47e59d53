/** The HTTP API and pages for shovels. */
@NullMarked
package io.leveret.admin.shovel;

import org.jspecify.annotations.NullMarked;
