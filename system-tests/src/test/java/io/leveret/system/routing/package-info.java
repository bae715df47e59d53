/** Applications that change their bindings while they publish, and the checker for what they must receive. */
package io.leveret.system.routing;
