package dev.rondo.server.types.geo;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.zset.SortedSetValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The arguments of GEOSEARCH, GEORADIUS and their variants. */
final class GeoQuery {
    /** The kind of command, which determines the syntax of the arguments. */
    enum Form {
        RADIUS,
        RADIUS_BY_MEMBER,
        SEARCH,
        SEARCH_STORE
    }

    /** The order of the members in the reply. */
    enum Order {
        NONE,
        ASCENDING,
        DESCENDING
    }

    /** Maximum of the vertices of a polygon times the members near it. */
    private static final long MAX_COMPARISONS = 1L << 30;

    private final Call call;
    private final Form form;
    private final boolean mayStore;
    private final @Nullable SortedSetValue set;

    private @Nullable GeoPoint center;
    private boolean centerOnMember;
    private boolean centerOnPlace;
    private boolean circle;
    private boolean box;
    private double width;
    private double height;
    private @Nullable GeoPolygon polygon;

    double metersPerUnit = 1;
    boolean withDistance;
    boolean withHash;
    boolean withCoordinates;
    boolean any;
    /** Maximum number of members in the reply; 0 for all. */
    long count;

    Order order = Order.NONE;
    byte @Nullable [] target;
    boolean storeDistance;

    private GeoQuery(Call call, Form form, boolean mayStore, @Nullable SortedSetValue set) {
        this.call = call;
        this.form = form;
        this.mayStore = mayStore;
        this.set = set;
    }

    /**
     * Parses the arguments of a call.
     *
     * @param set the set to search, which must contain the member in the center if the request names one; null if the
     *     key does not exist
     */
    static GeoQuery parse(Call call, Form form, boolean mayStore, @Nullable SortedSetValue set) {
        GeoQuery query = new GeoQuery(call, form, mayStore, set);
        int at = query.fixedArguments();
        while (at < call.count()) {
            at = query.option(at);
        }
        query.check();
        return query;
    }

    /** The area to search. Valid only if the set exists. */
    GeoShape shape() {
        if (polygon != null) {
            return polygon;
        }
        if (center == null) {
            throw new IllegalStateException("no center");
        }
        return box
                ? new GeoShape.Box(center, width, height, metersPerUnit)
                : new GeoShape.Circle(center, width * metersPerUnit);
    }

    /** Parses the arguments before the options. Returns the index of the first option. */
    private int fixedArguments() {
        return switch (form) {
            case RADIUS -> {
                center = GeoCommands.place(call.argument(2), call.argument(3));
                radius(4);
                yield 6;
            }
            case RADIUS_BY_MEMBER -> {
                if (set != null) {
                    centerOn(call.argument(2));
                    radius(3);
                }
                yield 5;
            }
            case SEARCH_STORE -> {
                target = call.argument(1);
                yield 3;
            }
            case SEARCH -> 2;
        };
    }

    private void centerOn(byte[] member) {
        center = GeoCommands.place(set, member);
        if (center == null) {
            throw new CommandException("ERR could not decode requested zset member");
        }
    }

    private void radius(int at) {
        width = Arguments.toDouble(call.argument(at), "ERR need numeric radius");
        if (width < 0) {
            throw new CommandException("ERR radius cannot be negative");
        }
        metersPerUnit = GeoCommands.metersPerUnit(call.argument(at + 1));
    }

    private void box(int at) {
        width = Arguments.toDouble(call.argument(at), "ERR need numeric width");
        height = Arguments.toDouble(call.argument(at + 1), "ERR need numeric height");
        if (width < 0 || height < 0) {
            throw new CommandException("ERR height or width cannot be negative");
        }
        metersPerUnit = GeoCommands.metersPerUnit(call.argument(at + 2));
    }

    private GeoPolygon polygon(int countAt) {
        long size = Arguments.toLong(
                call.argument(countAt), Integer.MIN_VALUE, Integer.MAX_VALUE, "ERR invalid number of vertices");
        if (size < 3 || countAt + 2 * size >= call.count()) {
            throw new CommandException("ERR GEOSEARCH BYPOLYGON must have at least 3 vertices");
        }
        List<GeoPoint> vertices = new ArrayList<>();
        for (int at = countAt + 1; vertices.size() < size; at += 2) {
            vertices.add(GeoCommands.place(call.argument(at), call.argument(at + 1)));
        }
        return GeoPolygon.of(vertices);
    }

    // ---- options ----

    /** Parses the option at an index. Returns the index of the next option. */
    private int option(int at) {
        byte[] word = call.argument(at);
        int more = call.count() - 1 - at;
        if (Arguments.is(word, "withdist")) {
            withDistance = true;
        } else if (Arguments.is(word, "withhash")) {
            withHash = true;
        } else if (Arguments.is(word, "withcoord")) {
            withCoordinates = true;
        } else if (Arguments.is(word, "any")) {
            any = true;
        } else if (Arguments.is(word, "asc")) {
            order = Order.ASCENDING;
        } else if (Arguments.is(word, "desc")) {
            order = Order.DESCENDING;
        } else if (Arguments.is(word, "count") && more >= 1) {
            count = call.longArgument(at + 1);
            if (count <= 0) {
                throw new CommandException("ERR COUNT must be > 0");
            }
            return at + 2;
        } else {
            return isSearch() ? optionOfSearch(word, at, more) : optionOfRadius(word, at, more);
        }
        return at + 1;
    }

    private boolean isSearch() {
        return form == Form.SEARCH || form == Form.SEARCH_STORE;
    }

    private int optionOfRadius(byte[] word, int at, int more) {
        boolean distances = Arguments.is(word, "storedist");
        if (!mayStore || more < 1 || !distances && !Arguments.is(word, "store")) {
            throw CommandException.syntax();
        }
        target = call.argument(at + 1);
        storeDistance = distances;
        return at + 2;
    }

    private int optionOfSearch(byte[] word, int at, int more) {
        if (form == Form.SEARCH_STORE && Arguments.is(word, "storedist")) {
            storeDistance = true;
            return at + 1;
        }
        if (Arguments.is(word, "bypolygon") && more >= 2 && !(centerOnMember || centerOnPlace || circle || box)) {
            polygon = polygon(at + 1);
            return at + 2 + 2 * polygon.vertices().size();
        }
        if (polygon != null) {
            throw CommandException.syntax();
        }
        if (Arguments.is(word, "frommember") && more >= 1 && !centerOnPlace) {
            if (set != null) {
                centerOn(call.argument(at + 1));
            }
            centerOnMember = true;
            return at + 2;
        }
        if (Arguments.is(word, "fromlonlat") && more >= 2 && !centerOnMember) {
            center = GeoCommands.place(call.argument(at + 1), call.argument(at + 2));
            centerOnPlace = true;
            return at + 3;
        }
        if (Arguments.is(word, "byradius") && more >= 2 && !box) {
            radius(at + 1);
            circle = true;
            return at + 3;
        }
        if (Arguments.is(word, "bybox") && more >= 3 && !circle) {
            box(at + 1);
            box = true;
            return at + 4;
        }
        throw CommandException.syntax();
    }

    private void check() {
        if (target != null && (withDistance || withHash || withCoordinates)) {
            throw new CommandException("ERR " + (isSearch() ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS")
                    + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
        }
        if (isSearch() && polygon == null && !centerOnMember && !centerOnPlace) {
            throw exactlyOne("FROMMEMBER or FROMLONLAT");
        }
        if (isSearch() && polygon == null && !circle && !box) {
            throw exactlyOne("BYRADIUS and BYBOX");
        }
        if (any && count == 0) {
            throw new CommandException("ERR the ANY argument requires COUNT argument");
        }
        if (polygon != null && set != null && !call.mustObey() && polygon.comparisons(set) > MAX_COMPARISONS) {
            throw new CommandException("ERR too much work: the polygon has too many vertices for so many members");
        }
    }

    private CommandException exactlyOne(String options) {
        String name = Ascii.cString(call.argument(0));
        return new CommandException("ERR exactly one of " + options + " can be specified for " + name);
    }
}
