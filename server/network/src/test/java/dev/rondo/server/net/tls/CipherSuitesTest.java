package dev.rondo.server.net.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Lists of cipher suites in the form of OpenSSL. */
class CipherSuitesTest {
    private static final String GCM = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
    private static final String CHACHA = "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256";
    private static final String SHA1 = "TLS_DHE_RSA_WITH_AES_256_CBC_SHA";
    private static final String STATIC = "TLS_RSA_WITH_AES_128_CBC_SHA256";
    private static final String NEW = "TLS_AES_256_GCM_SHA384";
    private static final List<String> ALL =
            List.of(NEW, GCM, CHACHA, SHA1, STATIC, "TLS_EMPTY_RENEGOTIATION_INFO_SCSV");

    private static List<String> listed(String list) throws TlsException {
        return CipherSuites.listed(list, ALL);
    }

    @Test
    void keyExchangeByRsaCanBeExcludedWhereTheJvmLacksIt() throws TlsException {
        assertEquals(List.of(GCM), CipherSuites.listed("DEFAULT:!kRSA", List.of(GCM)));
    }

    @Test
    void suitesHaveTheirNamesOfOpenssl() {
        assertEquals("ECDHE-RSA-AES128-GCM-SHA256", CipherSuites.openSslName(GCM));
        assertEquals("ECDHE-ECDSA-CHACHA20-POLY1305", CipherSuites.openSslName(CHACHA));
        assertEquals("DHE-RSA-AES256-SHA", CipherSuites.openSslName(SHA1));
        assertEquals("AES128-SHA256", CipherSuites.openSslName(STATIC));
    }

    @Test
    void listsChooseSuitesInTheirOrder() throws TlsException {
        assertEquals(List.of(GCM, CHACHA, SHA1, STATIC), listed("DEFAULT:!MEDIUM:!aNULL"));
        assertEquals(List.of(CHACHA, GCM), listed("ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE+AESGCM"));
        assertEquals(List.of(GCM, CHACHA), listed("HIGH:!kRSA:!SHA1"));
        assertEquals(List.of(STATIC), listed("AES128-SHA256"));
        assertEquals(List.of(SHA1), listed(SHA1));
    }

    @Test
    void whatListsCannotMeanIsRefused() {
        for (String wrong : List.of("RC4", "DEFAULT:!UNHEARD", "DEFAULT:@STRENGTH", "DEFAULT:!ALL", NEW, "::")) {
            assertThrows(TlsException.class, () -> listed(wrong), wrong);
        }
    }

    @Test
    void suitesOfTls13HaveNamesOnly() throws TlsException {
        assertEquals(List.of(NEW), CipherSuites.named(NEW, ALL));
        assertThrows(TlsException.class, () -> CipherSuites.named(GCM, ALL));
    }
}
