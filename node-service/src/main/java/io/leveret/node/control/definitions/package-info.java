/** Export and import of definitions. */
@NullMarked
package io.leveret.node.control.definitions;

import org.jspecify.annotations.NullMarked;
