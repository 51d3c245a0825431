package dev.rondo.compat.clients.operator;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Checks the Helm chart without a Kubernetes cluster. */
@Tag("helm")
class HelmChartIT {
    private static final String CHART = "server/packaging/helm/rondo";
    private static final String EVERYTHING = "With Raft, TLS, backups and Prometheus";
    /** Generated from the schemas of Kubernetes and the Prometheus Operator. */
    private static final List<Class<? extends HasMetadata>> KINDS = List.of(
            ConfigMap.class,
            NetworkPolicy.class,
            PodDisruptionBudget.class,
            Service.class,
            ServiceAccount.class,
            ServiceMonitor.class,
            StatefulSet.class);

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final ObjectMapper yaml = YAMLMapper.builder()
            .annotationIntrospector(new NoUnknownFields())
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    @TempDir
    Path folder;

    private ManualPage page;

    /** The generated classes would keep unknown fields in a map. */
    private static final class NoUnknownFields extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public Boolean hasAnySetter(MapperConfig<?> config, Annotated member) {
            return false;
        }
    }

    @BeforeEach
    void openPage() throws IOException {
        page = new ManualPage("operating/kubernetes.md", folder)
                .replacing("upgrade --install", "template")
                .replacing(CHART, RepositoryRoot.find().resolve(CHART));
    }

    private String render(String heading, String options) {
        return page.runCommand(page.commands(heading).get(0) + " " + options);
    }

    private List<HasMetadata> parse(String text) throws IOException {
        List<HasMetadata> objects = new ArrayList<>();
        for (JsonNode each :
                yaml.readerFor(JsonNode.class).<JsonNode>readValues(text).readAll()) {
            Class<? extends HasMetadata> kind = KINDS.stream()
                    .filter(known ->
                            known.getSimpleName().equals(each.get("kind").asString()))
                    .findAny()
                    .orElseThrow();
            assertEquals(HasMetadata.getApiVersion(kind), each.get("apiVersion").asString());
            objects.add(yaml.treeToValue(each, kind));
        }
        return objects;
    }

    private static <T> T find(List<HasMetadata> objects, Class<T> kind) {
        return objects.stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theChartPassesLintAndItsObjectsMeetTheirSchemas() throws IOException {
        page.runCommand(page.commands(EVERYTHING).get(0).replace("template rondo", "lint --strict"));
        String everything = render(EVERYTHING, "");
        assertEquals(
                KINDS.size(),
                parse(everything).stream().map(HasMetadata::getKind).distinct().count());
        assertThrows(UnrecognizedPropertyException.class, () -> parse(everything.replace("preStop:", "preStopp:")));
        String least = render("Install", "--set persistence.enabled=false,gateway.enabled=false,zoneFrom=machine");
        assertTrue(find(parse(least), StatefulSet.class).toString().contains(" --node-name "), least);
    }

    @Test
    void anotherNumberOfNodesRestartsNoPod() throws IOException {
        assertEquals(podTemplate("nodes=1"), podTemplate("nodes=4"));
        assertNotEquals(podTemplate("config.replicas=1"), podTemplate("config.replicas=2"));
    }

    @Test
    void aReplicatedServerHasNoGatewayAndNeedsThreeNodes() throws IOException {
        String rendered = render("A replicated server", "");
        String config = find(parse(rendered), ConfigMap.class).getData().get("rondo.conf");
        assertTrue(config.contains(":16379\ncluster-enabled no\nleave-timeout"), config);
        assertFalse(rendered.contains("gateway"), rendered);
        assertThrows(IllegalStateException.class, () -> render("A replicated server", "--set nodes=2"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nodes=3                              | commit-mode async, appendonly yes
            persistence.enabled=false            | commit-mode async, save ""
            config.appendonly=no                 | commit-mode async, appendonly yes, appendonly no
            commitMode=raft                      | commit-mode raft
            sharded=false,commitMode=async       | commit-mode async
            """)
    void theValuesChooseTheModeAndWhetherKeysAreKept(String values, String lines) throws IOException {
        String config = find(parse(render("Install", "--set " + values)), ConfigMap.class)
                .getData()
                .get("rondo.conf");
        assertEquals(
                List.of(lines.split(", ")),
                config.lines()
                        .filter(line -> line.matches("(commit-mode|appendonly|save) .*"))
                        .toList());
    }

    @Test
    void thePodsHaveAServiceAccountThatCanNameARole() throws IOException {
        Files.writeString(
                folder.resolve("values.yaml"), "serviceAccount: {annotations: {eks.amazonaws.com/role-arn: ROLE}}");
        ObjectMeta account = find(parse(render("Install", "-f values.yaml")), ServiceAccount.class)
                .getMetadata();
        assertEquals(Map.of("eks.amazonaws.com/role-arn", "ROLE"), account.getAnnotations());
        assertEquals(account.getName(), podTemplate("nodes=3").getSpec().getServiceAccountName());

        String existing = "serviceAccount.create=false,serviceAccount.name=own";
        assertFalse(render("Install", "--set " + existing).contains("kind: ServiceAccount"));
        assertEquals("own", podTemplate(existing).getSpec().getServiceAccountName());
        assertEquals("default", podTemplate("serviceAccount=null").getSpec().getServiceAccountName());
    }

    private PodTemplateSpec podTemplate(String value) throws IOException {
        return find(parse(render("Install", "--set " + value)), StatefulSet.class)
                .getSpec()
                .getTemplate();
    }

    @ParameterizedTest
    @CsvSource({
        "node=3, node",
        "commitMode=sync, commitMode",
        "persistence.enabled=false, needs persistence",
        "nodes=2, at least 3",
        "backup.claim=b, either"
    })
    void wrongValuesAreRefused(String value, String hint) {
        String message = assertThrows(IllegalStateException.class, () -> render(EVERYTHING, "--set " + value))
                .getMessage();
        assertTrue(message.contains(hint), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Install", EVERYTHING})
    void aNodeStartsWithTheCommandAndTheConfigurationOfAPod(String heading) throws Exception {
        Files.writeString(folder.resolve("values.yaml"), "config: {maxmemory: 100000000, protected-mode: yes}");
        List<HasMetadata> objects = parse(render(heading, "-f values.yaml"));
        Container container = find(objects, StatefulSet.class)
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .get(0);
        List<Integer> ports = RondoNodes.freePorts(4); // nothing answers at the last one, as if S3 were away
        mount(find(objects, ConfigMap.class).getData().get("rondo.conf"), ports);
        Files.writeString(folder.resolve("start"), container.getCommand().get(2).replaceAll("/(opt|etc)/rondo/", "./"));
        String variables = "POD_IP=127.0.0.2 MACHINE=m ZONE=a AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=s AWS_REGION=r"
                + " AWS_ENDPOINT_URL=http://127.0.0.1:" + ports.get(3);
        try (ServerProcess node = page.startNode("env " + variables + " sh start", ports.get(0))) {
            String ready = container.getReadinessProbe().getHttpGet().getPath();
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() -> !node.isAlive() || get(ports.get(2), ready).statusCode() == 200);
            assertTrue(node.isAlive(), node.output());
            assertEquals(
                    200,
                    get(ports.get(2), container.getLivenessProbe().getHttpGet().getPath())
                            .statusCode());
            String hook = container.getLifecycle().getPreStop().getHttpGet().getPath();
            String answer = get(ports.get(2), hook.replace("600", "0")).body();
            assertTrue(answer.contains("would lose their"), answer);
        }
    }

    /** Writes the files of a pod. The node gets free ports, and no seeds. */
    private void mount(String config, List<Integer> ports) throws IOException {
        String seeds = "join rondo-0.rondo-nodes:16379,rondo-1.rondo-nodes:16379,rondo-2.rondo-nodes:16379";
        assertTrue(config.contains(seeds), config);
        Files.writeString(
                folder.resolve("rondo.conf"),
                config.replace(seeds, "")
                        .replace(" 6379", " " + ports.get(0))
                        .replace(" 6380", " " + ports.get(1))
                        .replace(" 9121", " " + ports.get(2))
                        .replace("/data", folder + "/data")
                        .replaceAll("/run/secrets/\\w+", folder.toString()));
        page.runCommand("""
                openssl rand -hex 32 >password
                openssl rand -hex 32 >cluster-secret
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=rondo -keyout tls.key -out tls.crt
                cp tls.crt ca.crt
                chmod 440 password cluster-secret tls.key
                """);
    }

    private static HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.2:" + port + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
