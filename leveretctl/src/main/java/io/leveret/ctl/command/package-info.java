/** Infrastructure shared by all verbs: definitions, option parsing, help and output formats. */
@NullMarked
package io.leveret.ctl.command;

import org.jspecify.annotations.NullMarked;
