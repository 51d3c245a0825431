package dev.rondo.runtime;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The heap of this JVM. */
final class JvmHeap implements Heap {

    private static final Logger log = LoggerFactory.getLogger(JvmHeap.class);

    /** The names that different collectors give to a collection of all objects. */
    private static final Set<String> FULL_COLLECTIONS = Set.of("end of major GC", "end of GC cycle");

    private static final int PIECE_BYTES = 16 * 1024;

    @Override
    public long usedBytes() {
        Runtime jvm = Runtime.getRuntime();
        return jvm.totalMemory() - jvm.freeMemory();
    }

    @Override
    public long committedBytes() {
        return Runtime.getRuntime().totalMemory();
    }

    @Override
    public Runnable afterFullCollections(LongConsumer listener) {
        NotificationListener adapter =
                (notification, collector) -> collected(notification, (GarbageCollectorMXBean) collector, listener);
        List<NotificationEmitter> emitters = new ArrayList<>();
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener(adapter, null, collector);
                emitters.add(emitter);
            }
        }
        return () -> emitters.forEach(emitter -> remove(adapter, emitter));
    }

    private static void remove(NotificationListener listener, NotificationEmitter emitter) {
        try {
            emitter.removeNotificationListener(listener);
        } catch (ListenerNotFoundException e) {
            log.debug("A listener of the garbage collector was removed twice", e);
        }
    }

    private static void collected(Notification notification, GarbageCollectorMXBean collector, LongConsumer listener) {
        if (!notification.getType().equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
            return;
        }
        GarbageCollectionNotificationInfo info =
                GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData());
        // Several late notifications would all measure the same moment.
        boolean isLatest = info.getGcInfo().getId() >= collector.getCollectionCount();
        if (isLatest && FULL_COLLECTIONS.contains(info.getGcAction())) {
            listener.accept(Arrays.stream(collector.getMemoryPoolNames())
                    .map(info.getGcInfo().getMemoryUsageAfterGc()::get)
                    .mapToLong(MemoryUsage::getUsed)
                    .sum());
        }
    }

    @Override
    public Probe newProbe() {
        return new SoftProbe();
    }

    /**
     * The JVM clears all soft references before it throws an {@link OutOfMemoryError}. So the probe keeps one, and
     * allocates only if that is gone or the heap looks full. What it allocates is softly referenced too.
     */
    private final class SoftProbe implements Probe {

        private SoftReference<Object> canary = new SoftReference<>(new Object());

        @Override
        public boolean lacks(long bytes) {
            try {
                if (canary.get() != null && Runtime.getRuntime().maxMemory() - usedBytes() >= bytes) {
                    return false;
                }
                canary = new SoftReference<>(new Object());
                List<SoftReference<byte[]>> pieces = new ArrayList<>();
                while (canary.get() != null && (long) pieces.size() * PIECE_BYTES < bytes) {
                    pieces.add(new SoftReference<>(new byte[PIECE_BYTES]));
                }
                return canary.get() == null;
            } catch (OutOfMemoryError e) {
                return true;
            }
        }
    }
}
