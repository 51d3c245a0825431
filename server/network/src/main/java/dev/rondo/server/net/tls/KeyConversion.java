package dev.rondo.server.net.tls;

import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/** Converts encrypted keys and those of older formats. Nodes without such a key never load Bouncy Castle. */
final class KeyConversion {
    private KeyConversion() {}

    /** The key of one PEM block, in PKCS #8 format and not encrypted. */
    static byte[] toPkcs8(String block, String password) throws TlsException {
        try (PEMParser parser = new PEMParser(new StringReader(block))) {
            Object key = parser.readObject();
            return (key instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : decrypt(key, password)).getEncoded();
        } catch (IOException | RuntimeException e) {
            throw new TlsException("its private key is damaged, or of an unknown kind", e);
        }
    }

    private static PrivateKeyInfo decrypt(Object key, String password) throws TlsException {
        if (password.isEmpty()) {
            throw new TlsException("the key is encrypted; set tls-key-file-pass");
        }
        try {
            if (key instanceof PEMEncryptedKeyPair pair) {
                // For this format, Bouncy Castle takes each char for one byte.
                char[] bytes =
                        Ascii.string(password.getBytes(StandardCharsets.UTF_8)).toCharArray();
                return pair.decryptKeyPair(new BcPEMDecryptorProvider(bytes)).getPrivateKeyInfo();
            }
            return ((PKCS8EncryptedPrivateKeyInfo) key)
                    .decryptPrivateKeyInfo(new JcePKCSPBEInputDecryptorProviderBuilder()
                            .setProvider(new BouncyCastleProvider())
                            .build(password.toCharArray()));
        } catch (IOException | PKCSException | RuntimeException e) {
            throw new TlsException("the key can't be decrypted with tls-key-file-pass", e);
        }
    }
}
