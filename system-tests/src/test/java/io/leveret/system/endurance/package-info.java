/** The clients, message accounting and resource checks of the endurance test. */
package io.leveret.system.endurance;
