package dev.rondo.server;

import java.util.List;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyAttributes;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * A run that leaves out the slow tests makes a tenth of the tries that a property names, but at least two. The profile
 * {@code quick} does the same for properties that name no number. jqwik finds this class as a service.
 */
public final class FewerTries implements AroundPropertyHook {
    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
        if (List.of(System.getProperty("excluded.tags", "").split(",")).contains("slow")) {
            PropertyAttributes attributes = context.attributes();
            attributes.tries().ifPresent(tries -> attributes.setTries(Math.min(tries, Math.max(2, tries / 10))));
        }
        return property.execute();
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }
}
