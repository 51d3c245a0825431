package dev.rondo.server.backup.store;

import java.util.Optional;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Sets up the client for S3. Credentials, region and endpoint come from the environment, as for all tools of AWS. They
 * are no directives, so no client can read or change them.
 */
final class S3Clients {
    static final String NO_REGION = "there is no region; set AWS_REGION";

    private S3Clients() {}

    static S3Client fromEnvironment() {
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false)) // Cloudflare R2 refuses signed chunks
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED) // many servers know only MD5
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        Optional<Region> region = valueOf(SdkSystemSetting.AWS_REGION).map(Region::of);
        if (System.getenv("AWS_ENDPOINT_URL") != null || System.getenv("AWS_ENDPOINT_URL_S3") != null) {
            builder.forcePathStyle(true).region(region.orElse(Region.US_EAST_1));
        }
        if (hasWebIdentity()) {
            if (region.isEmpty()) { // the SDK would send the token to Amazon's STS, whatever the endpoint is
                throw SdkClientException.create(NO_REGION);
            }
            // If STS fails, the SDK's chain of providers hides the reason, and goes on with the role of the machine.
            builder.credentialsProvider(WebIdentityTokenFileCredentialsProvider.create());
        }
        return builder.build();
    }

    /** As in the SDK's chain, an access key comes first. */
    private static boolean hasWebIdentity() {
        return valueOf(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE).isPresent()
                && valueOf(SdkSystemSetting.AWS_ACCESS_KEY_ID).isEmpty();
    }

    private static Optional<String> valueOf(SdkSystemSetting setting) {
        return setting.getStringValue().filter(value -> !value.isBlank());
    }
}
