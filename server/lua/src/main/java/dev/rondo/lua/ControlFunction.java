package dev.rondo.lua;

/** Functions that change which code runs next. The machine implements them itself. */
enum ControlFunction {
    PCALL,
    XPCALL,
    RESUME,
    YIELD
}
