/** Commands that list the topology and its clients, and close the listed connections. */
@NullMarked
package io.leveret.ctl.verb.listing;

import org.jspecify.annotations.NullMarked;
