package dev.rondo.server.types.geo;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.types.zset.SortedSetCommands;
import dev.rondo.server.types.zset.SortedSetValue;
import dev.rondo.server.types.zset.ZaddOptions;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands that add places to sorted sets, and return their positions, geohashes and distances. */
final class GeoCommands {
    private static final byte[] ZADD = Ascii.bytes("ZADD");
    private static final int DISTANCE_DECIMALS = 4;
    private static final double DISTANCE_SCALE = 10_000;

    private GeoCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("geoadd", -5)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .acl(Category.GEO)
                        .keys(1, 1, 1, "RW", "update")
                        .runs(GeoCommands::add),
                reading("geodist", -4).runs(GeoCommands::distance),
                reading("geohash", -2).runs(GeoCommands::hashes),
                reading("geopos", -2).runs(GeoCommands::positions));
    }

    private static CommandSpec reading(String name, int arity) {
        return command(name, arity).flags(Flag.READONLY).acl(Category.GEO).keys(1, 1, 1, "RO", "access");
    }

    /** The place of a member; null if the member does not exist. */
    static @Nullable GeoPoint place(@Nullable SortedSetValue set, byte[] member) {
        double score = set == null ? Double.NaN : set.score(member);
        return Double.isNaN(score) ? null : GeoPoint.ofScore(score);
    }

    /** Parses a place from two arguments. */
    static GeoPoint place(byte[] longitude, byte[] latitude) {
        GeoPoint place = new GeoPoint(SortedSetCommands.toScore(longitude), SortedSetCommands.toScore(latitude));
        if (!place.isValid()) {
            throw new CommandException("ERR invalid longitude,latitude pair " + sixDecimals(place.longitude()) + ","
                    + sixDecimals(place.latitude()));
        }
        return place;
    }

    /** Formats a number like C's "%f". */
    private static String sixDecimals(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "inf" : "-inf";
        }
        String text = new BigDecimal(value).setScale(6, RoundingMode.HALF_EVEN).toPlainString();
        return value < 0 && !text.startsWith("-") || 1 / value < 0 && value == 0 ? "-" + text : text;
    }

    /** The length of a unit in meters. */
    static double metersPerUnit(byte[] unit) {
        if (Arguments.is(unit, "m")) {
            return 1;
        }
        if (Arguments.is(unit, "km")) {
            return 1000;
        }
        if (Arguments.is(unit, "ft")) {
            return 0.3048;
        }
        if (Arguments.is(unit, "mi")) {
            return 1609.34;
        }
        throw new CommandException("ERR unsupported unit provided. please use M, KM, FT, MI");
    }

    /** Replies with a distance. As in Redis 7.2, it is rounded by multiplication. */
    static void distance(ReplyWriter reply, double units) {
        long scaled = (long) Math.rint(units * DISTANCE_SCALE);
        reply.bulk(BigDecimal.valueOf(scaled, DISTANCE_DECIMALS).toPlainString());
    }

    static void position(ReplyWriter reply, GeoPoint place) {
        reply.array(2);
        reply.doubleText(ScoreText.text(place.longitude()));
        reply.doubleText(ScoreText.text(place.latitude()));
    }

    // ---- commands ----

    /** GEOADD. Converts the places to scores, and runs and propagates a ZADD with them. */
    private static void add(Call call) {
        int at = 2;
        boolean nx = false;
        boolean xx = false;
        boolean ch = false;
        for (; at < call.count(); at++) {
            byte[] word = call.argument(at);
            if (Arguments.is(word, "nx")) {
                nx = true;
            } else if (Arguments.is(word, "xx")) {
                xx = true;
            } else if (Arguments.is(word, "ch")) {
                ch = true;
            } else {
                break;
            }
        }
        int rest = call.count() - at;
        if (rest == 0 || rest % 3 != 0 || nx && xx) {
            throw CommandException.syntax();
        }
        List<byte[]> zadd = new ArrayList<>(List.of(call.arguments()).subList(0, at));
        zadd.set(0, ZADD);
        double[] scores = new double[rest / 3];
        for (int i = 0; i < scores.length; i++) {
            scores[i] = place(call.argument(at + 3 * i), call.argument(at + 3 * i + 1))
                    .score();
            zadd.add(Ascii.decimal((long) scores[i]));
            zadd.add(call.argument(at + 3 * i + 2));
        }
        byte[][] command = zadd.toArray(byte[][]::new);
        call.effects().requireRoom(0, (long) scores.length * Ascii.MAX_LONG_DIGITS);
        SortedSetCommands.add(call, new ZaddOptions(nx, xx, false, false, ch, false, at), scores, command);
        if (call.effects().isDirty()) {
            call.effects().propagate(command);
        }
    }

    private static void distance(Call call) {
        if (call.count() > 5) {
            throw CommandException.syntax();
        }
        double metersPerUnit = call.count() == 5 ? metersPerUnit(call.argument(4)) : 1;
        SortedSetValue set = SortedSetCommands.read(call, 1);
        GeoPoint from = place(set, call.argument(2));
        GeoPoint to = place(set, call.argument(3));
        if (from == null || to == null) {
            call.reply().nullBulk();
        } else {
            distance(call.reply(), from.metersTo(to) / metersPerUnit);
        }
    }

    private static void hashes(Call call) {
        SortedSetValue set = SortedSetCommands.read(call, 1);
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            GeoPoint place = place(set, call.argument(i));
            if (place == null) {
                call.reply().nullBulk();
            } else {
                call.reply().bulk(place.geohash());
            }
        }
    }

    private static void positions(Call call) {
        SortedSetValue set = SortedSetCommands.read(call, 1);
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            GeoPoint place = place(set, call.argument(i));
            if (place == null) {
                call.reply().nullArray();
            } else {
                position(call.reply(), place);
            }
        }
    }
}
