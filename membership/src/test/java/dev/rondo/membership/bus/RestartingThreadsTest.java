package dev.rondo.membership.bus;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import org.jgroups.blocks.cs.TcpServer;
import org.jgroups.util.DefaultSocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RestartingThreadsTest {

    @Test
    @Timeout(60)
    void jgroupsGoesOnAcceptingAfterTheHeapWasFull() throws Exception {
        CountDownLatch attempts = new CountDownLatch(2);
        DefaultSocketFactory sockets = new DefaultSocketFactory() {
            @Override
            public ServerSocket createServerSocket(String service) throws IOException {
                return new ServerSocket() {
                    @Override
                    public Socket accept() throws IOException {
                        attempts.countDown();
                        if (attempts.getCount() > 0) {
                            throw new OutOfMemoryError("on purpose");
                        }
                        return super.accept();
                    }
                };
            }
        };
        InetAddress here = InetAddress.getLoopbackAddress();

        try (TcpServer server = new TcpServer(new BusTcp().getThreadFactory(), sockets, here, 0, 0, null, 0, 0)) {
            server.start();
            attempts.await();
        }
    }
}
