package io.leveret.admin.history;

import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.bytecode.internal.none.BytecodeProviderImpl;
import org.hibernate.bytecode.spi.BytecodeProvider;
import org.hibernate.service.spi.ServiceContributor;

/**
 * Keeps Hibernate from generating proxies, for which it would load about 950 classes of Byte Buddy. The entities have
 * no lazy associations, and {@code getReferenceById} must not be used. Hibernate has no setting for this, and finds
 * this class through {@code META-INF/services}.
 */
public final class NoProxiesContributor implements ServiceContributor {
    @Override
    public void contribute(StandardServiceRegistryBuilder registry) {
        registry.addService(BytecodeProvider.class, new BytecodeProviderImpl());
    }
}
