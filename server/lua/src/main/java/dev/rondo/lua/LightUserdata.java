package dev.rondo.lua;

/** A value that scripts can only pass on and compare. */
public enum LightUserdata {
    /** The null of JSON: unlike nil, a table can hold it. */
    NULL
}
