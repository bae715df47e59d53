/** Commands for users, permissions and authentication. */
@NullMarked
package io.leveret.ctl.verb.access;

import org.jspecify.annotations.NullMarked;
