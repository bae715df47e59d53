/** A lenient parser for hand-written JSON. */
@NullMarked
package io.leveret.model.json;

import org.jspecify.annotations.NullMarked;
