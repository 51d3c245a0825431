package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.ServerProcess;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures one form on several products. Each product starts once, because three JVMs take a minute to warm up.
 *
 * <ol>
 *   <li>The products start one after the other. Each gets the first load at once, which gives the cold figures.
 *   <li>For each load, all products warm up, and then take turns.
 * </ol>
 */
final class FormBench implements AutoCloseable {
    record Settings(Trial.Sizes sizes, Contest contest, double coldSeconds, double warmUpSeconds) {
        /** Later loads find most of their code compiled. */
        double shortWarmUpSeconds() {
            return warmUpSeconds / 6;
        }
    }

    /** A running product. */
    private final class Entrant {
        final Product product;
        final Target target;
        boolean hasSmallStrings;

        Entrant(Product product) {
            this.product = product;
            target = product.start(form, settings.sizes.memoryBytes());
        }

        Generator prepare(Trial trial) {
            boolean hasKeys = hasSmallStrings && trial.usesSmallStrings();
            if (!hasKeys) {
                target.reset(trial.evictionPolicy());
            }
            hasSmallStrings = false;
            Target way = product.wayFor(trial.clients(), target);
            return Generator.of(way, trial.newLoad(settings.sizes, hasKeys), trial.clients());
        }
    }

    private final Form form;
    private final Settings settings;
    private final Report report;
    private final List<Entrant> entrants = new ArrayList<>();
    /** Those of the present load. */
    private final List<Generator> generators = new ArrayList<>();

    FormBench(Form form, Settings settings, Report report) {
        this.form = form;
        this.settings = settings;
        this.report = report;
    }

    /** @param products the last one is the Rondo that is compared with the others */
    void run(List<Product> products, List<Trial> trials) {
        Trial first = trials.get(0);
        products.stream()
                .filter(each -> !(each instanceof RondoBuild) && each.takes(first))
                .forEach(peer -> warmUpGenerator(peer, first));
        startAndMeasureCold(products, first);
        measureWarm(first, settings.warmUpSeconds);
        for (Trial trial : trials.subList(1, trials.size())) {
            entrantsOf(trial).forEach(each -> generators.add(each.prepare(trial)));
            measureWarm(trial, settings.shortWarmUpSeconds());
        }
    }

    /** The generator runs in a JVM too. If it were cold, it would slow down the product that starts first. */
    private void warmUpGenerator(Product peer, Trial trial) {
        Entrant spare = new Entrant(peer);
        spare.hasSmallStrings = true; // saves the time to write them all
        try (spare.target;
                Generator generator = spare.prepare(trial)) {
            settings.contest.warmUp(generator, settings.shortWarmUpSeconds());
        }
    }

    private void startAndMeasureCold(List<Product> products, Trial trial) {
        List<Result> results = new ArrayList<>();
        for (Product product : products) {
            Entrant entrant = new Entrant(product);
            entrants.add(entrant);
            if (product.takes(trial)) {
                Generator generator = entrant.prepare(trial);
                generators.add(generator);
                results.add(Contest.measureCold(generator, settings.coldSeconds, running()));
            }
        }
        report.add(form, trial.title() + ", cold", results);
    }

    private void measureWarm(Trial trial, double warmUpSeconds) {
        report.add(form, trial.title(), settings.contest.measureWarm(generators, warmUpSeconds, running()));
        entrantsOf(trial).forEach(each -> each.hasSmallStrings = trial.usesSmallStrings());
        closeGenerators();
    }

    private List<Entrant> entrantsOf(Trial trial) {
        return entrants.stream().filter(each -> each.product.takes(trial)).toList();
    }

    private List<ServerProcess> running() {
        return entrants.stream()
                .flatMap(each -> each.target.processes().stream())
                .toList();
    }

    private void closeGenerators() {
        generators.forEach(Generator::close);
        generators.clear();
    }

    /** Ends all products, even if one of them fails its last checks. No process may disturb the next form. */
    @Override
    public void close() {
        closeGenerators();
        closeFrom(0);
    }

    private void closeFrom(int index) {
        if (index < entrants.size()) {
            try {
                entrants.get(index).target.close();
            } finally {
                closeFrom(index + 1);
            }
        }
    }
}
