/** The scripts in {@code bin}, the container image, the Debian package and the Helm chart. */
package io.leveret.system.packaging;
