package dev.rondo.lua.library;

import static dev.rondo.lua.Arguments.results;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.BaseLibrary;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Lua's module math, without its random numbers. */
public final class MathLibrary {
    private MathLibrary() {}

    /** A new instance of the module. */
    public static LuaTable module() {
        LuaTable module = new LuaTable(0, 32);
        of(module, "abs", Math::abs);
        of(module, "acos", Math::acos);
        of(module, "asin", Math::asin);
        of(module, "atan2", Math::atan2);
        of(module, "atan", Math::atan);
        of(module, "ceil", Math::ceil);
        of(module, "cosh", Math::cosh);
        of(module, "cos", Math::cos);
        of(module, "deg", x -> x / (Math.PI / 180.0));
        of(module, "exp", Math::exp);
        of(module, "floor", Math::floor);
        of(module, "fmod", (x, y) -> x % y);
        module.put("mod", module.get(LuaString.of("fmod")));
        BaseLibrary.add(module, "frexp", MathLibrary::fractionAndExponent);
        BaseLibrary.add(module, "ldexp", call -> results(Math.scalb(call.number(1), call.int32(2))));
        of(module, "log10", Math::log10);
        of(module, "log", Math::log);
        BaseLibrary.add(module, "max", call -> results(extreme(call, 1)));
        BaseLibrary.add(module, "min", call -> results(extreme(call, -1)));
        BaseLibrary.add(module, "modf", MathLibrary::integerAndFraction);
        of(module, "pow", Math::pow);
        of(module, "rad", x -> x * (Math.PI / 180.0));
        of(module, "sinh", Math::sinh);
        of(module, "sin", Math::sin);
        of(module, "sqrt", Math::sqrt);
        of(module, "tanh", Math::tanh);
        of(module, "tan", Math::tan);
        module.put("pi", Math.PI);
        module.put("huge", Double.POSITIVE_INFINITY);
        return module;
    }

    private static void of(LuaTable module, String name, DoubleUnaryOperator function) {
        BaseLibrary.add(module, name, call -> results(function.applyAsDouble(call.number(1))));
    }

    private static void of(LuaTable module, String name, DoubleBinaryOperator function) {
        BaseLibrary.add(module, name, call -> results(function.applyAsDouble(call.number(1), call.number(2))));
    }

    private static double extreme(Arguments call, int sign) {
        double extreme = call.number(1);
        for (int i = 2; i <= call.count(); i++) {
            double number = call.number(i);
            if (sign > 0 ? number > extreme : number < extreme) {
                extreme = number;
            }
        }
        return extreme;
    }

    private static @Nullable Object[] integerAndFraction(Arguments call) {
        double number = call.number(1);
        double integer = number < 0 ? Math.ceil(number) : Math.floor(number);
        double fraction = Double.isInfinite(number) ? 0 : number - integer;
        return results(integer, Math.copySign(fraction, number));
    }

    /** Splits a number into a fraction in [0.5, 1) and an exponent of two, like C's frexp. */
    private static @Nullable Object[] fractionAndExponent(Arguments call) {
        double number = call.number(1);
        if (number == 0 || Double.isNaN(number) || Double.isInfinite(number)) {
            return results(number, 0.0);
        }
        double fraction = number;
        int exponent = 0;
        if (Math.abs(number) < Double.MIN_NORMAL) {
            fraction = Math.scalb(fraction, Double.SIZE);
            exponent = -Double.SIZE;
        }
        int inside = Math.getExponent(fraction) + 1;
        return results(Math.scalb(fraction, -inside), (double) (exponent + inside));
    }
}
