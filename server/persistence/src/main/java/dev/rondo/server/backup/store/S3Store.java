package dev.rondo.server.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/** Backups under a prefix in a bucket of S3. */
final class S3Store implements BackupStore {
    private final String bucket;
    private final String prefix;
    private final S3Client client;

    S3Store(String bucket, String prefix) throws IOException {
        this.bucket = bucket;
        this.prefix = prefix.isEmpty() ? "" : prefix + "/";
        this.client = S3Object.call(S3Object.location(bucket, prefix), S3Clients::fromEnvironment);
    }

    private S3Object object(String path) {
        return new S3Object(client, bucket, prefix + path);
    }

    @Override
    public List<String> list(String folder) throws IOException {
        String start = prefix + folder;
        return object(folder).call(s3 -> {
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
        return new S3Download(object(path));
    }

    @Override
    public Upload create(String path, long expectedBytes) throws IOException {
        return new S3Upload(object(path), expectedBytes);
    }

    @Override
    public void delete(String path) throws IOException {
        if (!path.endsWith("/")) { // S3 has no folders
            object(path)
                    .call(s3 -> s3.deleteObject(delete -> delete.bucket(bucket).key(prefix + path)));
        }
    }

    @Override
    public String locate(String path) {
        return object(path).location();
    }

    @Override
    public void close() {
        client.close();
    }
}
