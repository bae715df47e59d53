/** Turns the metadata and the reports of the nodes into the views that the API returns. */
@NullMarked
package io.leveret.node.control.view;

import org.jspecify.annotations.NullMarked;
