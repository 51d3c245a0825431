package dev.rondo.server.scripting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.ProcessorTimeout;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.FunctionLibraries.Restoring;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes that tell each other of their libraries. */
class FunctionLibrariesTest {
    private final AtomicLong nowMs = new AtomicLong(1000);
    private final FunctionLibraries here = new FunctionLibraries(NodeRuntime.system(), nowMs::get);
    private final FunctionLibraries there = new FunctionLibraries(NodeRuntime.system(), nowMs::get);
    private final List<LibraryAnnouncement> announced = new ArrayList<>();

    private static byte[] library(String name, String function) {
        return Ascii.bytes("#!lua name=" + name + "\nredis.register_function('" + function + "', function() end)");
    }

    private static void tell(FunctionLibraries from, FunctionLibraries to) {
        from.announcements()
                .forEach(news -> to.take(new LibraryAnnouncement(news.name(), news.version(), news.code(), true)));
    }

    private static Set<String> functions(FunctionLibraries of) {
        return of.all().stream()
                .flatMap(library -> library.functions().keySet().stream())
                .collect(Collectors.toSet());
    }

    private static List<String> names(FunctionLibraries of) {
        return of.all().stream().map(FunctionLibrary::name).sorted().toList();
    }

    @Test
    void dataThatFunctionsShareCountsOnce() throws ScriptException {
        String code = "#!lua name=a\nlocal data = '" + "x".repeat(1_000_000) + "'\n"
                + "for i = 1, 100 do redis.register_function('f' .. i, function() return data end) end";
        here.load(Ascii.bytes(code), false);
        long bytes = here.memoryBytes();
        assertTrue(bytes > 1_000_000 && bytes < 2_000_000, () -> "bytes: " + bytes);
    }

    @Test
    void aReplacedOrDeletedLibraryNoLongerCounts() throws ScriptException {
        here.load(library("a", "f"), false);
        long bytes = here.memoryBytes();
        here.load(library("a", "f"), true);
        assertEquals(bytes, here.memoryBytes());
        here.load(library("b", "g"), false);
        assertTrue(here.memoryBytes() > bytes);
        here.delete("b");
        assertEquals(bytes, here.memoryBytes());
        assertEquals(library("a", "f").length, here.codeBytes());
        here.flush();
        assertEquals(0, here.memoryBytes());
    }

    /** With a pass over all libraries for each change, this takes many minutes. */
    @Test
    @ProcessorTimeout(seconds = 60)
    @Tag("slow")
    void aChangeDoesNotVisitTheOtherLibraries() throws ScriptException {
        int count = 15_000;
        here.announceTo(there::take);
        for (int i = 0; i < count; i++) {
            here.load(library("l" + i, "f" + i), false);
        }
        here.restore(here.all().stream().map(each -> each.code().clone()).toList(), Restoring.REPLACE);
        assertEquals(count, there.functionCount());
        for (int i = 0; i < count; i++) {
            here.delete("l" + i);
        }
        assertEquals(List.of(), there.all());
        assertEquals(FunctionLibraries.MAX_DELETIONS, there.announcements().size());
    }

    @Test
    void changesAreAnnouncedAndTakenOnce() throws ScriptException {
        here.announceTo(announced::add);
        here.load(library("a", "f"), false);
        here.load(library("b", "g"), false);
        here.delete("a");
        assertEquals(
                List.of("a", "b", "a"),
                announced.stream().map(LibraryAnnouncement::name).toList());
        tell(here, there);
        tell(here, there);
        assertEquals(List.of("b"), names(there));
        assertEquals(List.of("b"), names(here));
        there.announceTo(news -> announced.add(null));
        tell(here, there);
        assertEquals(3, announced.size());
    }

    @Test
    void theLaterChangeWinsWhoeverHearsOfItFirst() throws ScriptException {
        here.load(library("a", "old"), false);
        nowMs.incrementAndGet();
        there.load(library("a", "young"), false);
        tell(here, there);
        tell(there, here);
        assertEquals("young", here.all().get(0).functions().keySet().iterator().next());
        assertEquals("young", there.all().get(0).functions().keySet().iterator().next());
        nowMs.incrementAndGet();
        there.flush();
        tell(here, there);
        tell(there, here);
        assertEquals(List.of(), names(here));
        assertEquals(List.of(), names(there));
    }

    /** A change of the libraries that may fail. */
    private interface Change {
        void make(FunctionLibraries node) throws ScriptException;
    }

    /** As clients of Redis Cluster do; the nodes hear of each other before, after or while the client asks them. */
    private void makeOnBoth(Change change, boolean toldBetween) throws ScriptException {
        change.make(here);
        if (toldBetween) {
            tell(here, there);
        }
        change.make(there);
        tell(there, here);
        tell(here, there);
    }

    private void failsOnBoth(Change change) {
        assertThrows(ScriptException.class, () -> change.make(here));
        assertThrows(ScriptException.class, () -> change.make(there));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatAClientAsksOfEveryNodeSucceedsOnEachAndOnlyOnce(boolean toldBetween) throws ScriptException {
        Change load = node -> node.load(library("a", "f"), false);
        Change delete = node -> node.delete("a");
        Change restore = node -> node.restore(List.of(library("a", "f"), library("b", "g")), Restoring.APPEND);
        for (int round = 0; round < 3; round++) {
            makeOnBoth(load, toldBetween);
            failsOnBoth(load);
            failsOnBoth(node -> node.load(library("a", "g"), false));
            makeOnBoth(node -> node.load(library("a", "h"), true), toldBetween);
            makeOnBoth(delete, toldBetween);
            failsOnBoth(delete);
            makeOnBoth(restore, toldBetween);
            failsOnBoth(restore);
            assertEquals(List.of("a", "b"), names(there));
            makeOnBoth(FunctionLibraries::flush, toldBetween);
            failsOnBoth(delete);
            assertEquals(List.of(), names(here));
        }
    }

    @Test
    void whatIsAskedOfEveryNodeChangesTheLibrariesOnce() throws ScriptException {
        here.load(library("a", "f"), true);
        tell(here, there);
        there.announceTo(announced::add);
        LibraryFunction function = there.find("f");
        there.load(library("a", "f"), true);
        assertSame(function, there.find("f"));
        here.restore(List.of(library("b", "g")), Restoring.FLUSH);
        tell(here, there);
        there.restore(List.of(library("b", "g")), Restoring.FLUSH);
        assertEquals(List.of(), announced);
    }

    /** The first of ever longer loops that takes a client's FUNCTION LOAD too long on this machine. */
    private byte[] libraryThatLoadsTooSlowly() {
        for (long rounds = 1000; rounds < 1L << 34; rounds *= 2) {
            byte[] code = Ascii.bytes(
                    "#!lua name=a\nfor i = 1, " + rounds + " do end redis.register_function('f', function() end)");
            try {
                there.load(code, true);
            } catch (ScriptException e) {
                assertTrue(e.getMessage().contains("FUNCTION LOAD timeout"), e.getMessage());
                return code;
            }
        }
        throw new AssertionError("loading has no time limit");
    }

    @Test
    void aSlowerNodeDoesNotLackWhatAnotherHasLoaded() {
        here.take(new LibraryAnnouncement("a", 1, libraryThatLoadsTooSlowly(), true));
        assertEquals(List.of("a"), names(here));
    }

    @Test
    void whatCanNotBeLoadedIsLeftOut() {
        here.take(new LibraryAnnouncement("a", 1, Ascii.bytes("#!lua name=a\nno lua"), true));
        assertEquals(List.of(), names(here));
        assertEquals(List.of(), here.announcements());
    }

    @Test
    void ofTwoLibrariesLoadedAtTheSameMomentWithTheSameNameOneIsEverywhere() throws ScriptException {
        here.load(library("a", "f"), false);
        there.load(library("a", "g"), false);
        tell(here, there);
        tell(there, here);
        assertEquals(functions(here), functions(there));
        assertEquals(1, functions(here).size());
    }

    /** Each of several nodes has loaded a library of its own, before it heard of the others. */
    private List<LibraryAnnouncement> loadedApart(List<byte[]> codes) throws ScriptException {
        List<LibraryAnnouncement> news = new ArrayList<>();
        for (byte[] code : codes) {
            FunctionLibraries node = new FunctionLibraries(NodeRuntime.system(), nowMs::get);
            node.load(code, false);
            LibraryAnnouncement own = node.announcements().get(0);
            news.add(new LibraryAnnouncement(own.name(), own.version(), own.code(), true));
        }
        return news;
    }

    private static void permute(List<LibraryAnnouncement> news, int from, Consumer<List<LibraryAnnouncement>> each) {
        if (from == news.size()) {
            each.accept(news);
        }
        for (int i = from; i < news.size(); i++) {
            Collections.swap(news, from, i);
            permute(news, from + 1, each);
            Collections.swap(news, from, i);
        }
    }

    @Test
    void librariesWithTheSameFunctionLeaveTheSameOnesWhateverIsHeardOfFirst() throws ScriptException {
        byte[] both = Ascii.bytes("#!lua name=b\nredis.register_function('f', function() end)"
                + "redis.register_function('G', function() end)");
        List<LibraryAnnouncement> news =
                loadedApart(List.of(library("a", "f"), both, library("c", "g"), library("d", "h")));
        permute(news, 0, order -> {
            FunctionLibraries node = new FunctionLibraries(NodeRuntime.system(), nowMs::get);
            order.forEach(node::take);
            assertEquals(List.of("a", "c", "d"), names(node));
            assertEquals(Set.of("f", "g", "h"), functions(node));
        });
    }

    @Test
    void anOverruledLibraryIsDeletedByTheNextChange() throws ScriptException {
        here.load(library("a", "f"), false);
        there.load(library("b", "f"), false);
        tell(there, here);
        assertEquals(List.of("b"), names(here));
        assertThrows(ScriptException.class, () -> here.load(library("a", "f"), false));
        here.delete("b");
        assertEquals(List.of(), names(here));
        tell(here, there);
        assertEquals(List.of(), names(there));
        there.load(library("a", "f"), false);
        assertEquals(List.of("a"), names(there));
    }
}
