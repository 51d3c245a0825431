package dev.rondo.lua;

import dev.rondo.lua.Frame.Mode;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs Lua functions. Used by one thread at a time.
 *
 * <p>Calls between Lua functions, protected calls and coroutines do not use the Java stack: their {@link Frame}s are on
 * the heap. Other calls, such as metamethods and the comparisons of {@code table.sort}, can be nested up to 200 deep.
 * So no script can overflow the stack. Coroutines have the same limit, as in Lua.
 *
 * <p>Everything that takes time or memory first takes steps from a budget. When the budget is used up, the
 * {@link Supervisor} is called. It can end the script or move it to another thread.
 *
 * <p>The class is long because the loop over the instructions shares its registers and budget with all kinds of calls.
 */
public final class VirtualMachine {
    /** Maximum length of a string, as in Redis. */
    static final int MAX_STRING_BYTES = 512 << 20;

    /**
     * Number of steps between two calls of the supervisor. A step is a call, a loop iteration, or some hundred bytes.
     */
    public static final int BUDGET = 20_000;

    private static final int BYTES_PER_STEP = 256;
    /** A longer string takes noticeable time to compare, or to parse as a number. */
    private static final int LONG_TEXT = 256;

    private static final int BYTES_PER_COMPARISON = 64;
    private static final int MAX_CALLS = 16_380;
    private static final int MAX_HOST_CALLS = 199;
    private static final int MAX_KEPT_HELD = 1024;
    /** Maximum nesting of a host function's calls to itself, in a thread that scripts can leave. */
    private static final int MAX_LEVELS = 100;

    private static final String HOST_OVERFLOW = "C stack overflow";

    private final Supervisor supervisor;
    private final Operations operations;
    private final Function<@Nullable Object, @Nullable Object[]> caught;
    private final Coroutine main = new Coroutine();
    private Coroutine thread = main;
    private int hostCalls;
    private boolean mayMove;
    private boolean isInHost; // in a host function that a script has called
    private boolean canBeginAnew; // the host function can restart, because it has changed nothing so far
    private volatile boolean isLookWanted;
    private int fullBudget = BUDGET;
    private int budget = BUDGET;
    /** Objects that host functions are building and that no script refers to yet. */
    private @Nullable Object[] held = new Object[8];

    private int heldCount;

    /**
     * Creates an idle machine.
     *
     * @param strings the metatable of strings
     * @param caught converts the value of an error to the results that pcall returns after "false"
     */
    public VirtualMachine(
            Supervisor supervisor, LuaTable strings, Function<@Nullable Object, @Nullable Object[]> caught) {
        this.supervisor = supervisor;
        this.operations = new Operations(this, strings);
        this.caught = caught;
        main.status = Coroutine.Status.RUNNING;
    }

    // ---- for the host ----

    /** Calls a function or another callable value. */
    public @Nullable Object[] call(@Nullable Object function, @Nullable Object... arguments) {
        if (isInHost || hostCalls > 0) {
            if (mayMove) {
                throw new ThreadSwitchException(); // the calling host function could not restart after this
            }
            spend(1);
        }
        if (function instanceof HostFunction host) {
            try {
                return callHost(host, null, arguments, 0, arguments.length);
            } catch (LuaError e) {
                e.raisedIn(null);
                throw e;
            }
        }
        if (hostCalls >= MAX_HOST_CALLS) {
            throw LuaError.ofOperation(HOST_OVERFLOW);
        }
        push(Trampoline.closure(function), arguments, Mode.HOST, 0, Op.ALL);
        return resume();
    }

    /** Continues the function that a {@link ThreadSwitchException} has interrupted. This can happen in any thread. */
    public @Nullable Object[] resume() {
        hostCalls++;
        try {
            return run();
        } finally {
            hostCalls--;
        }
    }

    /**
     * Sets whether to throw {@link ThreadSwitchException}s. They are for threads that can't wait and must not be busy
     * for long.
     */
    public void mayMove(boolean yes) {
        mayMove = yes;
    }

    /** Makes the machine call the supervisor after the current operation. Thread-safe. */
    public void lookSoon() {
        isLookWanted = true;
    }

    /** Sets the number of steps between two calls of the supervisor. */
    public void stepsBetweenLooks(int steps) {
        fullBudget = steps;
        budget = steps;
    }

    /** Called before the current host function changes anything. After that, it can't restart in another thread. */
    public void beforeChange() {
        canBeginAnew = false;
    }

    /** Called before work that takes {@code steps} steps. None of the work may have been done yet. */
    public void beforeLongWork(long steps) {
        if (mayMove && steps > BUDGET) {
            throw new ThreadSwitchException();
        }
    }

    /** Calls a metamethod for the current instruction. */
    @Nullable Object[] callMetamethod(@Nullable Object function, @Nullable Object... arguments) {
        Frame frame = thread.frame;
        if (!Operations.isFunction(function) && operations.metamethod(function, Operations.CALL) == null) {
            throw operations.typeError(function, "call", null);
        }
        return function instanceof HostFunction host && frame != null
                ? callHost(host, frame, arguments, 0, arguments.length)
                : call(function, arguments);
    }

    /** Called before a host function calls itself. {@code level} is the nesting depth. */
    public void beforeDeepWork(int level) {
        if (mayMove && level > MAX_LEVELS) {
            throw new ThreadSwitchException(); // the thread may have a small stack
        }
    }

    /** Discards the state of a script that has not finished. */
    public void reset() {
        thread = main;
        main.frame = null;
        main.depth = 0;
        main.barriers = 0;
        isLookWanted = false;
        hostCalls = 0;
        budget = fullBudget;
        mayMove = false;
        isInHost = false;
        canBeginAnew = false;
        release(0);
    }

    /** Takes steps from the budget. Called before or during work that takes time. */
    public void spend(long steps) {
        spend(steps, 0);
    }

    private void spend(long steps, long bytes) {
        if (steps > budget || isLookWanted) {
            isLookWanted = false;
            budget = fullBudget;
            supervisor.look(this, canBeginAnew && mayMove, bytes);
        } else {
            budget -= (int) steps;
        }
    }

    /** Takes steps for an operand of an instruction that reads the whole string. Short strings are free. */
    void spendFor(@Nullable Object operand) {
        if (operand instanceof LuaString text && text.length() > LONG_TEXT) {
            spendInInstruction(text.length() / BYTES_PER_COMPARISON);
        }
    }

    /**
     * Like {@link #spend}, before an instruction has changed anything. So the instruction can restart in another
     * thread.
     */
    private void spendInInstruction(long steps) {
        if (steps > budget || isLookWanted) {
            isLookWanted = false;
            budget = fullBudget;
            supervisor.look(this, mayMove && (!isInHost || canBeginAnew), 0);
        } else {
            budget -= (int) steps;
        }
    }

    /** Returns the length of a table, and takes steps if that was slow. */
    public int length(LuaTable table) {
        int length = table.length();
        if (table.isLengthSlow()) {
            spendInInstruction(length);
        }
        return length;
    }

    /** Creates the error for a script that needs more memory than it may have. */
    public static LuaError outOfMemory() {
        return LuaError.bare("not enough memory");
    }

    /** Like {@link #spend}, before {@code bytes} bytes of memory are allocated and filled. */
    public void spendBytes(long bytes) {
        if (bytes > MAX_STRING_BYTES) {
            throw outOfMemory();
        }
        spend(bytes / BYTES_PER_STEP, bytes);
    }

    /**
     * Creates a table for a host function. It counts as memory of the script until the function returns, even if
     * nothing refers to it yet.
     */
    public LuaTable newTable(int elements, int fields) {
        spend(1);
        LuaTable table = new LuaTable(elements, fields);
        hold(table);
        return table;
    }

    /** Counts an object as memory of the script until the host function returns. */
    public void hold(Object memory) {
        if (heldCount == held.length) {
            held = Arrays.copyOf(held, 2 * heldCount);
        }
        held[heldCount++] = memory;
    }

    /** Returns the objects from {@link #hold}. Unused places are null. */
    @Nullable Object[] held() {
        return held;
    }

    private void release(int mark) {
        if (held.length > MAX_KEPT_HELD) {
            held = Arrays.copyOf(held, Math.max(mark, 8));
        } else {
            Arrays.fill(held, mark, heldCount, null);
        }
        heldCount = mark;
    }

    /** Returns the result of indexing a value, including metamethods. */
    public @Nullable Object index(@Nullable Object value, @Nullable Object key) {
        return operations.index(value, key);
    }

    /** Compares two values like the operator {@code <}. */
    public boolean isLess(@Nullable Object left, @Nullable Object right) {
        return operations.isLess(left, right);
    }

    @Nullable LuaTable metatable(@Nullable Object value) {
        return operations.metatable(value);
    }

    /** Returns the current coroutine; null for the main one. */
    @Nullable Coroutine running() {
        return thread == main ? null : thread;
    }

    /** Returns the current coroutine, which can be the main one. */
    Coroutine thread() {
        return thread;
    }

    /** Returns the name of an operand of the current instruction for error messages; null if it has none. */
    @Nullable VariableName operandName(int operand) {
        Frame frame = thread.frame;
        return frame == null ? null : frame.name(operand);
    }

    /**
     * Returns the position of the function that is {@code level} calls above the current host function, as a prefix of
     * error messages; "" if that is a host function, too.
     */
    String place(int level) {
        Frame frame = thread.frame;
        int left = level - 1;
        while (frame != null && left > 0) {
            left -= 1 + frame.replaced;
            if (left >= 0 && (frame.mode == Mode.PROTECTED || frame.mode == Mode.HOST)) {
                left--; // the host function that has called it
            }
            frame = frame.caller;
        }
        return left < 0 || frame == null ? "" : frame.place();
    }

    // ---- calls ----

    private Frame push(Closure closure, @Nullable Object[] arguments, Mode mode, int target, int wanted) {
        return push(closure, arguments, 0, arguments.length, mode, target, wanted);
    }

    private Frame push(
            Closure closure, @Nullable Object[] from, int first, int count, Mode mode, int target, int wanted) {
        Prototype prototype = closure.prototype;
        int named = prototype.parameters;
        Object[] extra = Frame.NONE;
        if (prototype.isVararg && count > named) {
            extra = new Object[count - named];
            System.arraycopy(from, first + named, extra, 0, extra.length);
        }
        if (thread.depth >= MAX_CALLS) {
            throw LuaError.ofOperation("stack overflow");
        }
        if (mode.isBarrier()) {
            if (thread.barriers >= MAX_HOST_CALLS) {
                throw LuaError.ofOperation(HOST_OVERFLOW);
            }
            thread.barriers++;
        }
        Frame frame = new Frame(closure, extra, thread.frame, mode, target, wanted);
        System.arraycopy(from, first, frame.registers, 0, Math.min(count, named));
        if (prototype.hasArgumentTable) {
            frame.registers[named] = Operations.argumentTable(extra);
        }
        thread.depth++;
        thread.frame = frame;
        return frame;
    }

    private void pop(Frame frame) {
        thread.frame = frame.caller;
        thread.depth--;
        if (frame.mode.isBarrier()) {
            thread.barriers--;
        }
    }

    /** Calls a value in a register that is not a closure. Returns the frame that runs next. */
    private Frame callOther(Frame frame, int register, int count, int wanted) {
        Object function = frame.registers[register];
        @Nullable Object[] arguments = frame.registers;
        int from = register + 1;
        int given = count;
        if (count == Op.ALL) {
            arguments = operations.allValues(frame, register + 1);
            from = 0;
            given = arguments.length;
        }
        if (function instanceof HostFunction host) {
            frame.take(register, wanted, callHost(host, frame, arguments, from, given));
            return frame;
        }
        @Nullable Object[] all = count == Op.ALL ? arguments : frame.values(from, given);
        return callSpecial(function, frame, all, register, wanted);
    }

    private @Nullable Object[] callHost(
            HostFunction host, @Nullable Frame frame, @Nullable Object[] values, int from, int count) {
        if (mayMove && isInHost) {
            throw new ThreadSwitchException();
        }
        int mark = heldCount;
        boolean wasInHost = isInHost;
        isInHost = true;
        canBeginAnew = true;
        try {
            return host.call(new Arguments(this, frame, values, from, count));
        } catch (LuaError e) {
            e.raisedInHost();
            throw e;
        } finally {
            isInHost = wasInHost;
            canBeginAnew = false;
            if (heldCount != mark) {
                release(mark);
            }
        }
    }

    private Frame callSpecial(
            @Nullable Object function, Frame frame, @Nullable Object[] arguments, int target, int wanted) {
        if (function instanceof ControlFunction control) {
            try {
                return control(control, new Arguments(this, frame, arguments, 0, arguments.length), target, wanted);
            } catch (LuaError e) {
                e.raisedInHost();
                throw e;
            }
        }
        if (function instanceof Coroutine.Wrapper wrapped) {
            return resume(wrapped.coroutine(), arguments, target, wanted, true);
        }
        Object metamethod = operations.metamethod(function, Operations.CALL);
        if (!Operations.isFunction(metamethod)) {
            throw operations.typeError(function, "call", frame.name(0));
        }
        @Nullable Object[] all = new Object[arguments.length + 1];
        all[0] = function;
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        if (metamethod instanceof Closure closure) {
            return push(closure, all, Mode.CALL, target, wanted);
        }
        if (metamethod instanceof HostFunction host) {
            frame.take(target, wanted, callHost(host, frame, all, 0, all.length));
            return frame;
        }
        return callSpecial(metamethod, frame, all, target, wanted);
    }

    private Frame control(ControlFunction control, Arguments arguments, int target, int wanted) {
        return switch (control) {
            case PCALL -> {
                Object function = arguments.isMissing(1) ? true : arguments.get(1); // as Redis does
                yield push(Trampoline.closure(function), arguments.from(2), Mode.PROTECTED, target, wanted);
            }
            case XPCALL -> {
                beforeLongWork(Long.MAX_VALUE); // the error handler needs the Java stack
                Object handler = arguments.any(2);
                Frame frame = push(Trampoline.closure(arguments.get(1)), Frame.NONE, Mode.PROTECTED, target, wanted);
                frame.handler = handler == null ? false : handler; // neither can be called; null means no handler
                yield frame;
            }
            case RESUME -> {
                if (arguments.get(1) instanceof Coroutine coroutine) {
                    yield resume(coroutine, arguments.from(2), target, wanted, false);
                }
                throw arguments.bad(1, "coroutine expected");
            }
            default -> suspend(arguments.from(1));
        };
    }

    // ---- coroutines ----

    private Frame resume(
            Coroutine coroutine, @Nullable Object[] arguments, int target, int wanted, boolean isFunction) {
        Frame resumer = present();
        String refusal = null;
        if (coroutine.status != Coroutine.Status.SUSPENDED) {
            refusal = "cannot resume " + CoroutineLibrary.name(coroutine) + " coroutine";
        } else if (thread.resumers >= MAX_HOST_CALLS) { // Lua 5.1 resumes on the C stack
            refusal = HOST_OVERFLOW;
            if (coroutine.body != null) {
                coroutine.status = Coroutine.Status.DEAD;
            }
        }
        if (refusal != null) {
            if (isFunction) {
                throw LuaError.placed(refusal);
            }
            resumer.take(target, wanted, Arguments.results(false, LuaString.of(refusal)));
            return resumer;
        }
        coroutine.resumer = thread;
        coroutine.resumers = thread.resumers + 1;
        coroutine.target = target;
        coroutine.wanted = wanted;
        coroutine.isFunction = isFunction;
        coroutine.status = Coroutine.Status.RUNNING;
        thread.status = Coroutine.Status.NORMAL;
        thread = coroutine;
        Closure body = coroutine.body;
        if (body != null) {
            coroutine.body = null;
            return push(body, arguments, Mode.COROUTINE, 0, Op.ALL);
        }
        Frame frame = present(); // the coroutine stopped after its call of yield
        long call = frame.prototype.code[frame.next - 1];
        frame.take(Op.a(call), Op.operation(call) == Op.CALL ? Op.c(call) : Op.ALL, arguments);
        return frame;
    }

    private Frame suspend(@Nullable Object[] values) {
        if (thread == main || thread.barriers > 0) {
            throw LuaError.ofOperation("attempt to yield across metamethod/C-call boundary");
        }
        return leave(Coroutine.Status.SUSPENDED, true, values);
    }

    /** Continues the coroutine that has resumed the current one. */
    private Frame leave(Coroutine.Status status, boolean worked, @Nullable Object[] values) {
        Coroutine left = thread;
        Coroutine resumer = left.resumer;
        if (resumer == null) {
            throw new IllegalStateException("nobody has resumed this coroutine");
        }
        left.status = status;
        left.resumer = null;
        thread = resumer;
        resumer.status = Coroutine.Status.RUNNING;
        Frame frame = present();
        frame.take(left.target, left.wanted, left.isFunction ? values : prefixed(worked, values));
        return frame;
    }

    private Frame present() {
        Frame frame = thread.frame;
        if (frame == null) {
            throw new IllegalStateException("nothing runs");
        }
        return frame;
    }

    private static @Nullable Object[] prefixed(boolean worked, @Nullable Object[] values) {
        @Nullable Object[] all = new Object[values.length + 1];
        all[0] = worked;
        System.arraycopy(values, 0, all, 1, values.length);
        return all;
    }

    // ---- errors ----

    /** Runs until the Lua function returns that the host has called last. */
    private @Nullable Object[] run() {
        while (true) {
            try {
                return execute();
            } catch (LuaError e) {
                unwind(e);
            } catch (ThreadSwitchException e) {
                present().next--; // the instruction restarts
                throw e;
            } catch (StackOverflowError e) {
                unwind(LuaError.ofOperation("stack overflow"));
            }
        }
    }

    /** Ends calls up to the one that catches the error. Throws the error again if that is the host. */
    private void unwind(LuaError error) {
        error.raisedIn(thread.frame);
        while (true) {
            Frame frame = thread.frame;
            if (frame == null) {
                throw new IllegalStateException("nobody has called this function");
            }
            pop(frame);
            if (frame.mode == Mode.HOST) {
                throw error;
            }
            if (frame.mode == Mode.COROUTINE) {
                if (!thread.isFunction && !error.isFinal()) {
                    leave(Coroutine.Status.DEAD, false, Arguments.results(error.value()));
                    return;
                }
                leave(Coroutine.Status.DEAD, false, Frame.NONE);
                error.raisedAgainIn(present());
            } else if (frame.mode == Mode.PROTECTED && !error.isFinal()) {
                Object value = error.value();
                @Nullable Object[] shown =
                        frame.handler == null ? caught.apply(value) : Arguments.results(handled(frame.handler, value));
                present().take(frame.target, frame.wanted, prefixed(false, shown));
                return;
            }
        }
    }

    private @Nullable Object handled(Object handler, @Nullable Object value) {
        try {
            @Nullable Object[] results = call(handler, value);
            return results.length == 0 ? null : results[0];
        } catch (LuaError e) {
            if (e.isFinal()) {
                throw e;
            }
            return LuaString.of("error in error handling");
        }
    }

    // ---- instructions ----

    /** Ends a call with its results. Returns the frame that runs next; null if the host continues. */
    private @Nullable Frame finish(Frame frame, @Nullable Object[] results) {
        pop(frame);
        return switch (frame.mode) {
            case HOST -> null;
            case COROUTINE -> leave(Coroutine.Status.DEAD, true, results);
            default -> {
                Frame caller = present();
                boolean isProtected = frame.mode == Mode.PROTECTED;
                caller.take(frame.target, frame.wanted, isProtected ? prefixed(true, results) : results);
                yield caller;
            }
        };
    }

    private void step() {
        budget--;
        if (budget < 0 || isLookWanted) {
            isLookWanted = false;
            budget = fullBudget;
            supervisor.look(this, mayMove, 0);
        }
    }

    /**
     * Executes the instructions that {@link Op} describes, in a loop. This is one long method because the JVM compiles
     * it as a whole. Operations that most scripts use rarely are in other methods.
     */
    private @Nullable Object[] execute() {
        Frame frame = present();
        while (true) {
            final @Nullable Object[] registers = frame.registers;
            final @Nullable Object[] constants = frame.prototype.constants;
            final long[] code = frame.prototype.code;
            int next = frame.next;
            Frame present = frame;
            while (frame == present) {
                long instruction = code[next++];
                frame.next = next;
                int a = (int) (instruction >>> 8) & 0xffff;
                int b = (int) (instruction << 20 >> 44);
                int c = (int) (instruction >> 44);
                switch ((int) instruction & 0xff) {
                    case Op.MOVE -> registers[a] = b < 0 ? constants[~b] : registers[b];
                    case Op.LOAD_NIL -> {
                        for (int i = a; i <= b; i++) {
                            registers[i] = null;
                        }
                    }
                    case Op.NEW_CELL -> registers[a] = new Cell(registers[a]);
                    case Op.GET_CELL -> registers[a] = ((Cell) registers[b]).value;
                    case Op.SET_CELL -> ((Cell) registers[a]).value = b < 0 ? constants[~b] : registers[b];
                    case Op.GET_UPVALUE -> registers[a] = frame.closure.upvalues[b].value;
                    case Op.SET_UPVALUE -> frame.closure.upvalues[a].value = b < 0 ? constants[~b] : registers[b];
                    case Op.GET_GLOBAL -> {
                        LuaTable globals = frame.closure.globals;
                        Object value = globals.get((LuaString) constants[~b]);
                        registers[a] = value != null ? value : operations.index(globals, constants[~b]);
                    }
                    case Op.SET_GLOBAL ->
                        operations.setIndex(frame.closure.globals, constants[~c], b < 0 ? constants[~b] : registers[b]);
                    case Op.GET_INDEX -> {
                        Object key = c < 0 ? constants[~c] : registers[c];
                        spendFor(key);
                        Object value = registers[b] instanceof LuaTable table ? table.get(key) : null;
                        registers[a] = value != null ? value : operations.index(registers[b], key);
                    }
                    case Op.SET_INDEX ->
                        operations.setIndex(
                                registers[a],
                                b < 0 ? constants[~b] : registers[b],
                                c < 0 ? constants[~c] : registers[c]);
                    case Op.SELF -> {
                        Object object = registers[b];
                        registers[a + 1] = object;
                        registers[a] = operations.index(object, c < 0 ? constants[~c] : registers[c]);
                    }
                    case Op.NEW_TABLE -> registers[a] = operations.newTable(b, c);
                    case Op.SET_LIST -> operations.setList(frame, a, b, c);
                    case Op.ADD -> {
                        Object left = b < 0 ? constants[~b] : registers[b];
                        Object right = c < 0 ? constants[~c] : registers[c];
                        registers[a] = left instanceof Double x && right instanceof Double y
                                ? (Object) (x + y)
                                : operations.arithmetic(Operator.ADD, left, right);
                    }
                    case Op.SUBTRACT -> {
                        Object left = b < 0 ? constants[~b] : registers[b];
                        Object right = c < 0 ? constants[~c] : registers[c];
                        registers[a] = left instanceof Double x && right instanceof Double y
                                ? (Object) (x - y)
                                : operations.arithmetic(Operator.SUBTRACT, left, right);
                    }
                    case Op.MULTIPLY -> {
                        Object left = b < 0 ? constants[~b] : registers[b];
                        Object right = c < 0 ? constants[~c] : registers[c];
                        registers[a] = left instanceof Double x && right instanceof Double y
                                ? (Object) (x * y)
                                : operations.arithmetic(Operator.MULTIPLY, left, right);
                    }
                    case Op.DIVIDE, Op.MODULO, Op.POWER ->
                        registers[a] = operations.arithmetic(
                                Operations.operator((int) instruction & 0xff),
                                b < 0 ? constants[~b] : registers[b],
                                c < 0 ? constants[~c] : registers[c]);
                    case Op.NEGATE -> registers[a] = operations.negate(b < 0 ? constants[~b] : registers[b]);
                    case Op.LENGTH -> registers[a] = operations.length(b < 0 ? constants[~b] : registers[b]);
                    case Op.CONCAT -> registers[a] = operations.concatenate(frame, b, c);
                    case Op.JUMP -> {
                        if (b < 0) {
                            step();
                        }
                        next += b;
                    }
                    case Op.IF -> next += isTrue(b < 0 ? constants[~b] : registers[b]) == (a != 0) ? 0 : 1;
                    case Op.IF_EQUAL -> {
                        Object left = b < 0 ? constants[~b] : registers[b];
                        Object right = c < 0 ? constants[~c] : registers[c];
                        next += operations.isEqual(left, right) == (a != 0) ? 0 : 1;
                    }
                    case Op.IF_LESS -> {
                        Object left = b < 0 ? constants[~b] : registers[b];
                        Object right = c < 0 ? constants[~c] : registers[c];
                        boolean isLess = left instanceof Double x && right instanceof Double y
                                ? x < y
                                : operations.isLess(left, right);
                        next += isLess == (a != 0) ? 0 : 1;
                    }
                    case Op.IF_LESS_EQUAL -> {
                        Object left = b < 0 ? constants[~b] : registers[b];
                        Object right = c < 0 ? constants[~c] : registers[c];
                        boolean isLess = left instanceof Double x && right instanceof Double y
                                ? x <= y
                                : operations.isLessOrEqual(left, right);
                        next += isLess == (a != 0) ? 0 : 1;
                    }
                    case Op.CALL -> {
                        step();
                        if (registers[a] instanceof Closure closure) {
                            frame = b == Op.ALL
                                    ? push(closure, operations.allValues(frame, a + 1), Mode.CALL, a, c)
                                    : push(closure, registers, a + 1, b, Mode.CALL, a, c);
                        } else {
                            frame = callOther(frame, a, b, c);
                        }
                    }
                    case Op.TAIL_CALL -> {
                        step();
                        frame = registers[a] instanceof Closure closure
                                ? replace(frame, closure, frame.values(a + 1, b))
                                : callOther(frame, a, b, Op.ALL);
                    }
                    case Op.RETURN -> {
                        boolean isSimple = frame.wanted == 0 || frame.wanted == 1 && b == 1;
                        if (frame.mode == Mode.CALL && isSimple) {
                            thread.frame = frame.caller;
                            thread.depth--;
                            Frame caller = present();
                            if (frame.wanted == 1) {
                                caller.registers[frame.target] = registers[a];
                            }
                            frame = caller;
                        } else {
                            @Nullable Object[] results = frame.values(a, b);
                            Frame caller = finish(frame, results);
                            if (caller == null) {
                                return results;
                            }
                            frame = caller;
                        }
                    }
                    case Op.FOR_PREPARE -> {
                        operations.prepareLoop(registers, a);
                        next += b;
                    }
                    case Op.FOR_LOOP -> {
                        step();
                        double step = (Double) registers[a + 2];
                        double number = (Double) registers[a] + step;
                        double last = (Double) registers[a + 1];
                        if (step > 0 ? number <= last : last <= number) {
                            registers[a] = number;
                            registers[a + 3] = registers[a];
                            next += b;
                        }
                    }
                    case Op.ITERATE -> frame = iterate(frame, a, c);
                    case Op.ITERATE_LOOP -> {
                        if (registers[a + 3] != null) {
                            registers[a + 2] = registers[a + 3];
                            next += b;
                        }
                    }
                    case Op.CLOSURE -> registers[a] = Operations.closure(frame, b);
                    case Op.VARARG -> frame.take(a, b, frame.extra);
                    default -> throw new IllegalStateException("no such instruction");
                }
            }
        }
    }

    private Frame replace(Frame frame, Closure closure, @Nullable Object[] arguments) {
        pop(frame);
        Frame next = push(closure, arguments, frame.mode, frame.target, frame.wanted);
        next.handler = frame.handler;
        next.replaced = frame.replaced + 1;
        return next;
    }

    private Frame iterate(Frame frame, int a, int results) {
        step();
        @Nullable Object[] registers = frame.registers;
        Object function = registers[a];
        if (function instanceof Closure closure) {
            return push(closure, registers, a + 1, 2, Mode.ITERATION, a + 3, results);
        }
        if (function instanceof HostFunction host) {
            frame.take(a + 3, results, callHost(host, frame, registers, a + 1, 2));
            return frame;
        }
        if (function instanceof ControlFunction) { // Lua 5.1 calls it from C
            return push(Trampoline.closure(function), registers, a + 1, 2, Mode.ITERATION, a + 3, results);
        }
        @Nullable Object[] arguments = frame.values(a + 1, 2);
        return callSpecial(function, frame, arguments, a + 3, results);
    }

    // ---- values ----

    /** Whether a value counts as true. Only nil and false don't. */
    @SuppressWarnings("ReferenceEquality")
    public static boolean isTrue(@Nullable Object value) {
        return value != null && value != Boolean.FALSE;
    }

    public static boolean isFunction(@Nullable Object value) {
        return Operations.isFunction(value);
    }

    /** Returns a closure that does the same as a function. */
    public static Closure toClosure(@Nullable Object function) {
        return Trampoline.closure(function);
    }

    /** Returns the name of a value's type. */
    public static String typeName(@Nullable Object value) {
        return Operations.typeName(value);
    }

    /** Converts a string or a number to a string. Returns null for anything else. */
    public static @Nullable LuaString toLuaString(@Nullable Object value) {
        if (value instanceof LuaString string) {
            return string;
        }
        return value instanceof Double number ? LuaString.of(NumberText.lua(number)) : null;
    }

    /** Converts a number or a numeric string to a number. Returns null for anything else. */
    public static @Nullable Double toNumber(@Nullable Object value) {
        if (value instanceof Double number) {
            return number;
        }
        return value instanceof LuaString string ? NumberText.number(string.bytes()) : null;
    }

    /** Converts a number to a 64-bit integer like C. Numbers out of range become the minimum. */
    public static long toLong(double number) {
        return number >= -0x1p63 && number < 0x1p63 ? (long) number : Long.MIN_VALUE;
    }

    /** Converts a number to an unsigned 64-bit integer like C. */
    public static long toUnsignedLong(double number) {
        return number >= 0x1p63 ? toLong(number - 0x1p63) ^ Long.MIN_VALUE : toLong(number);
    }
}
