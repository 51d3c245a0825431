package dev.rondo.compat.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * etcd's gRPC API through grpc-java, with a connection to the leader for each user. Reads are linearizable, which is
 * etcd's default.
 *
 * <p>The two calls need only four fields of etcd's {@code rpc.proto} and {@code kv.proto}, so they have no generated
 * classes. Those of the client jetcd need the full protobuf library, which clashes with the lite one of the server.
 */
final class EtcdLibrary implements Library {
    private static final MethodDescriptor<byte[], byte[]> PUT = method("etcdserverpb.KV/Put");
    private static final MethodDescriptor<byte[], byte[]> RANGE = method("etcdserverpb.KV/Range");

    private static final int REQUEST_KEY = 1;
    private static final int PUT_REQUEST_VALUE = 2;
    private static final int RANGE_RESPONSE_KVS = 2;
    private static final int KEY_VALUE_VALUE = 5;

    private final List<ManagedChannel> channels;

    EtcdLibrary(Target target, int users) {
        int port = target.port().getAsInt();
        channels = Stream.generate(() -> connect(port)).limit(users).toList();
    }

    private static ManagedChannel connect(int port) {
        return Grpc.newChannelBuilderForAddress(Target.HOST, port, InsecureChannelCredentials.create())
                .directExecutor()
                .disableRetry()
                .build();
    }

    private static MethodDescriptor<byte[], byte[]> method(String name) {
        return MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .build();
    }

    @Override
    public void set(int user, byte[] key, byte[] value) {
        call(user, PUT, field(REQUEST_KEY, key).concat(field(PUT_REQUEST_VALUE, value)));
    }

    @Override
    public int get(int user, byte[] key) {
        byte[] found = find(RANGE_RESPONSE_KVS, call(user, RANGE, field(REQUEST_KEY, key)));
        return found.length == 0 ? -1 : find(KEY_VALUE_VALUE, found).length;
    }

    private byte[] call(int user, MethodDescriptor<byte[], byte[]> method, ByteString request) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(Generator.TIMEOUT_S, TimeUnit.SECONDS);
        return ClientCalls.blockingUnaryCall(channels.get(user), method, options, request.toByteArray());
    }

    private static ByteString field(int number, byte[] content) {
        byte[] field = new byte[CodedOutputStream.computeByteArraySize(number, content)];
        try {
            CodedOutputStream.newInstance(field).writeByteArray(number, content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteString.copyFrom(field);
    }

    /** The content of the first field with this number; empty if the message has none. */
    private static byte[] find(int number, byte[] message) {
        CodedInputStream in = CodedInputStream.newInstance(message);
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == number) {
                    return in.readByteArray();
                }
                in.skipField(tag);
            }
            return new byte[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    /** Passes encoded messages on as they are. */
    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readNBytes(stream.available()); // gRPC has the whole message
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
