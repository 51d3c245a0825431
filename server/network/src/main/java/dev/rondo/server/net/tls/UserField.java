package dev.rondo.server.net.tls;

import dev.rondo.server.resp.Ascii;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** The field of a client's certificate that names its user: the directive tls-auth-clients-user. */
public enum UserField {
    OFF,
    /** The first common name of the subject. */
    CN,
    /** Each URI among the alternative names. */
    URI;

    /** The tag of a URI in a GeneralName (RFC 5280, section 4.2.1.6). */
    private static final Integer URI_TAG = 6;

    /** The names have one char for each byte of their UTF-8, like those of users. */
    List<String> namesIn(X509Certificate certificate) throws CertificateException {
        Stream<?> names = switch (this) {
            case OFF -> Stream.empty();
            case CN ->
                subject(certificate).getRdns().stream()
                        .filter(part -> part.getType().equals("CN"))
                        .limit(1)
                        .map(Rdn::getValue);
            case URI ->
                Stream.ofNullable(certificate.getSubjectAlternativeNames())
                        .flatMap(Collection::stream)
                        .filter(name -> URI_TAG.equals(name.get(0)))
                        .map(name -> name.get(1));
        };
        return names.filter(String.class::isInstance)
                .map(name -> Ascii.string(name.toString().getBytes(StandardCharsets.UTF_8)))
                .toList();
    }

    private static LdapName subject(X509Certificate certificate) throws CertificateException {
        try {
            return new LdapName(certificate.getSubjectX500Principal().getName());
        } catch (InvalidNameException e) {
            throw new CertificateException(e);
        }
    }
}
