package dev.rondo.server;

import java.util.List;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyAttributes;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * A run that leaves out the slow tests makes a tenth of the tries of each property, but at least two. Other runs make
 * all of them. jqwik finds this class as a service.
 */
public final class FewerTries implements AroundPropertyHook {
    /** What jqwik makes unless a property names a number. */
    private static final int USUAL_TRIES = 1000;

    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
        if (List.of(System.getProperty("excluded.tags", "").split(",")).contains("slow")) {
            PropertyAttributes attributes = context.attributes();
            int tries = attributes.tries().orElse(USUAL_TRIES);
            attributes.setTries(Math.min(tries, Math.max(2, tries / 10)));
        }
        return property.execute();
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }
}
