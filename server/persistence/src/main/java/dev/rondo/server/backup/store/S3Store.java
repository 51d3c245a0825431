package dev.rondo.server.backup.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/**
 * Backups in S3. Credentials, region and endpoint come from the environment, as for all tools of AWS. They are no
 * directives, so no client can read or change them.
 */
final class S3Store implements BackupStore {
    /** The least that S3 accepts. */
    private static final int PART_BYTES = 5 << 20;
    /** S3 allows 10,000 parts. They grow after each so many, so a file can have 268 GB. */
    private static final int PARTS_OF_ONE_SIZE = 1000;

    private final String bucket;
    private final String prefix;
    private final S3Client s3;

    S3Store(String bucket, String prefix) throws IOException {
        this.bucket = bucket;
        this.prefix = prefix.isEmpty() ? "" : prefix + "/";
        this.s3 = call("", S3Store::newClient);
    }

    private static S3Client newClient() {
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED) // many other servers have none
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        if (System.getenv("AWS_ENDPOINT_URL") != null || System.getenv("AWS_ENDPOINT_URL_S3") != null) {
            builder.forcePathStyle(true)
                    .region(SdkSystemSetting.AWS_REGION
                            .getStringValue()
                            .map(Region::of)
                            .orElse(Region.US_EAST_1));
        }
        return builder.build();
    }

    private <T> T call(String path, Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (NoSuchKeyException e) {
            throw new NoSuchFileException(locate(path));
        } catch (SdkException | UncheckedIOException | IllegalArgumentException e) {
            String reason = String.valueOf(e.getMessage());
            if (reason.startsWith("Unable to load credentials")) { // and a page on the places that it has tried
                reason = "there are no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
            } else if (reason.startsWith("Unable to load region")) {
                reason = "there is no region; set AWS_REGION";
            }
            throw new IOException(locate(path) + " can't be used: " + reason, e);
        }
    }

    @Override
    public List<String> list(String folder) throws IOException {
        String start = prefix + folder;
        return call(folder, () -> {
            List<String> keys = new ArrayList<>();
            for (ListObjectsV2Response page : s3.listObjectsV2Paginator(
                    list -> list.bucket(bucket).prefix(start).delimiter("/"))) {
                page.commonPrefixes().forEach(each -> keys.add(each.prefix()));
                page.contents().forEach(each -> keys.add(each.key()));
            }
            return keys.stream()
                    .map(key -> key.substring(start.length()))
                    .filter(name -> !name.isEmpty())
                    .sorted()
                    .toList();
        });
    }

    @Override
    public InputStream read(String path) throws IOException {
        return call(path, () -> s3.getObject(get -> get.bucket(bucket).key(prefix + path)));
    }

    @Override
    public Upload create(String path) throws IOException {
        String id = call(
                        path,
                        () -> s3.createMultipartUpload(
                                create -> create.bucket(bucket).key(prefix + path)))
                .uploadId();
        return new MultipartUpload(path, id);
    }

    @Override
    public void delete(String path) throws IOException {
        if (!path.endsWith("/")) { // S3 has no folders
            call(path, () -> s3.deleteObject(delete -> delete.bucket(bucket).key(prefix + path)));
        }
    }

    @Override
    public String locate(String path) {
        return ("s3://" + bucket + "/" + prefix + path).replaceFirst("/$", "");
    }

    @Override
    public void close() {
        s3.close();
    }

    private final class MultipartUpload implements Upload {
        private final String path;
        private final String id;
        private final List<CompletedPart> parts = new ArrayList<>();
        private final List<byte[]> pieces = new ArrayList<>(); // of the next part
        private int sizeBytes;
        private boolean isCommitted;

        MultipartUpload(String path, String id) {
            this.path = path;
            this.id = id;
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            if (sizeBytes >= PART_BYTES * (1 + parts.size() / PARTS_OF_ONE_SIZE)) {
                sendPart();
            }
            pieces.add(Arrays.copyOfRange(bytes, from, from + length));
            sizeBytes += length;
        }

        private void sendPart() throws IOException {
            int number = parts.size() + 1;
            RequestBody body = RequestBody.fromContentProvider(this::readPieces, sizeBytes, "application/octet-stream");
            String tag = call(
                            path,
                            () -> s3.uploadPart(
                                    part -> part.bucket(bucket)
                                            .key(prefix + path)
                                            .uploadId(id)
                                            .partNumber(number),
                                    body))
                    .eTag();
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
            call(
                    path,
                    () -> s3.completeMultipartUpload(complete -> complete.bucket(bucket)
                            .key(prefix + path)
                            .uploadId(id)
                            .multipartUpload(upload -> upload.parts(parts))));
            isCommitted = true;
        }

        @Override
        public void close() throws IOException {
            if (!isCommitted) {
                call(
                        path,
                        () -> s3.abortMultipartUpload(
                                abort -> abort.bucket(bucket).key(prefix + path).uploadId(id)));
            }
        }
    }
}
