package dev.rondo.server.backup.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A multipart upload. It keeps one part in memory.
 *
 * <ul>
 *   <li>All parts but the last have one size, because Cloudflare R2 demands that.
 *   <li>Each part has a Content-MD5, because a bucket with Object Lock demands a checksum.
 * </ul>
 */
final class S3Upload implements BackupStore.Upload {
    static final int MIN_PART_BYTES = 5 << 20;
    static final int MAX_PARTS = 10_000;

    /** A file can be so many times larger than expected. */
    private static final int HEADROOM = 4;
    /** The names of directory buckets end with this. They support neither Content-MD5 nor Object Lock. */
    private static final String DIRECTORY_BUCKET = "--x-s3";

    private final S3Object object;
    private final long partBytes;
    private final String id;
    private final List<CompletedPart> parts = new ArrayList<>();
    private final List<byte[]> pieces = new ArrayList<>(); // of the next part
    private long sizeBytes;
    private boolean isCommitted;

    S3Upload(S3Object object, long expectedBytes) throws IOException {
        this.object = object;
        this.partBytes = partBytes(expectedBytes);
        this.id = object.call(s3 -> s3.createMultipartUpload(
                        create -> create.bucket(object.bucket()).key(object.key())))
                .uploadId();
    }

    static long partBytes(long expectedBytes) {
        return Math.max(MIN_PART_BYTES, Math.ceilDiv(expectedBytes, MAX_PARTS) * HEADROOM);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        int end = from + length;
        for (int next = from; next < end; ) {
            if (sizeBytes == partBytes) {
                sendPart();
            }
            int count = (int) Math.min(end - next, partBytes - sizeBytes);
            pieces.add(Arrays.copyOfRange(bytes, next, next + count));
            sizeBytes += count;
            next += count;
        }
    }

    private void sendPart() throws IOException {
        int number = parts.size() + 1;
        if (number > MAX_PARTS) {
            throw new IOException(object.location() + " can't be written: it needs more than " + MAX_PARTS + " parts");
        }
        UploadPartRequest.Builder request = UploadPartRequest.builder()
                .bucket(object.bucket())
                .key(object.key())
                .uploadId(id)
                .partNumber(number);
        if (!object.bucket().endsWith(DIRECTORY_BUCKET)) {
            request.contentMD5(Md5Utils.md5AsBase64(readPieces()));
        }
        RequestBody body = RequestBody.fromContentProvider(this::readPieces, sizeBytes, "application/octet-stream");
        String tag = object.call(s3 -> s3.uploadPart(request.build(), body)).eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        pieces.clear();
        sizeBytes = 0;
    }

    private InputStream readPieces() {
        return new SequenceInputStream(Collections.enumeration(
                pieces.stream().map(ByteArrayInputStream::new).toList()));
    }

    @Override
    public void commit() throws IOException {
        sendPart();
        object.call(s3 -> s3.completeMultipartUpload(complete -> complete.bucket(object.bucket())
                .key(object.key())
                .uploadId(id)
                .multipartUpload(upload -> upload.parts(parts))));
        isCommitted = true;
    }

    @Override
    public void close() throws IOException {
        if (!isCommitted) {
            object.call(s3 -> s3.abortMultipartUpload(
                    abort -> abort.bucket(object.bucket()).key(object.key()).uploadId(id)));
        }
    }
}
