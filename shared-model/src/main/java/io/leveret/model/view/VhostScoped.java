package io.leveret.model.view;

/** An object that a forwarded list omits unless the user may see its vhost. */
public interface VhostScoped {
    String vhost();
}
