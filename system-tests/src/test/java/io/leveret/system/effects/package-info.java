/** Compares the effects that previews and plans report with what happens to real messages. */
package io.leveret.system.effects;
