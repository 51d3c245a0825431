package dev.rondo.server.backup.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.function.Function;
import java.util.function.Supplier;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.http.HttpStatusFamily;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/** A key or a prefix in a bucket. Turns the failures of its requests into exceptions with a sentence for users. */
record S3Object(S3Client client, String bucket, String key) {
    static String location(String bucket, String key) {
        return ("s3://" + bucket + "/" + key).replaceFirst("/$", "");
    }

    String location() {
        return location(bucket, key);
    }

    <T> T call(Function<S3Client, T> request) throws IOException {
        return call(location(), () -> request.apply(client));
    }

    static <T> T call(String location, Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (NoSuchKeyException e) {
            throw new NoSuchFileException(location);
        } catch (SdkException | UncheckedIOException | IllegalArgumentException e) {
            String message = location + " can't be used: " + reason(e);
            throw isAway(e) ? new StoreAwayException(message, e) : new IOException(message, e);
        }
    }

    private static String reason(RuntimeException failure) {
        String reason = String.valueOf(failure.getMessage());
        if (reason.startsWith("Unable to load credentials")) { // and a page on the places that it has tried
            return "there are no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
        }
        return reason.startsWith("Unable to load region") ? S3Clients.NO_REGION : reason;
    }

    private static boolean isAway(RuntimeException failure) {
        if (failure instanceof SdkServiceException answer) {
            return answer.isThrottlingException()
                    || HttpStatusFamily.of(answer.statusCode()) == HttpStatusFamily.SERVER_ERROR;
        }
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException) {
                return failure instanceof SdkException; // otherwise, the file of a token can't be read
            }
        }
        return false;
    }
}
