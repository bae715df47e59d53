/** The management UI in a real browser. */
package io.leveret.system.ui;
