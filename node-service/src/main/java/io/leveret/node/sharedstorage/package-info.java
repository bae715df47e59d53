/**
 * Lets several processes wait for one data folder on shared storage, of which one is the node. A lease tells whose turn
 * it is, and each owner gets a folder of its own with the data of the one before it.
 */
@NullMarked
package io.leveret.node.sharedstorage;

import org.jspecify.annotations.NullMarked;
