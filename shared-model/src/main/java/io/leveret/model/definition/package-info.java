/** The objects that users declare, and their validation rules. */
@NullMarked
package io.leveret.model.definition;

import org.jspecify.annotations.NullMarked;
