/** Triggers the diagnostic codes of containers and their networks and volumes. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { defineDiagnosticCases } from "./diagnostic-cases.ts";

describeLab("diagnostic codes of containers", () => {
  const lab = labHosts(1);
  const triggers = defineDiagnosticCases(lab);
  const web = 'name = "web"; image = "localhost/web:1"';
  const quadlet = `${web}; quadlet = true`;

  triggers("container", "duplicate-environment-variable", {
    settings: `${web}; environment = { A = "1" }; secret_environment = { A = "hush" }`,
    detail: "both environment and secret_environment",
  });
  triggers("container", "conflicting-networks", {
    settings: `${web}; networks = ["host", "front"]`,
    detail: "combines a network mode with other networks",
  });
  triggers("container", "quadlet-requires-podman", {
    settings: `${quadlet}; engine = "docker"`,
    detail: "Docker does not support quadlets",
  });
  triggers("container", "empty-container-argument", {
    settings: `${quadlet}; command = ["echo", ""]`,
    detail: "contains an empty argument",
  });
  triggers("container", "unsupported-quadlet-argument", {
    settings: `${quadlet}; command = ["echo", ";"]`,
    detail: 'contains the argument ";"',
  });
  triggers("container", "unsupported-quadlet-volume", {
    settings: `${quadlet}; volumes = ["/srv:/data "]`,
    detail: "ends with a backslash or whitespace",
  });
  triggers("container", "multi-line-secret", {
    settings: `${quadlet}; secret_environment = { KEY = "hush\\nhush" }`,
    detail: "contains a line break",
  });
  triggers("container_network", "gateway-subnet-mismatch", {
    settings: 'name = "front"; gateways = ["10.61.0.1"]',
    detail: "exactly one gateway",
  });

  describe("with Podman", () => {
    beforeAll(async () => {
      const install = readFileSync(join(import.meta.dirname, "../../support/lab/container-engines.sh"));
      await lab.hosts[0].must(`engines=podman\n${install}`);
    }, 500_000);

    // Debian 12 has Podman 4.3.
    triggers("container", "quadlet-unavailable", {
      settings: quadlet,
      detail: "Quadlets require Podman 4.4 or later",
    });
    triggers("container", "quadlet-anonymous-volume", {
      settings: quadlet,
      detail: "anonymous volumes at /data",
    });
    triggers("container", "unsupported-variable-line-ending", {
      settings: `${web}; environment = { A = "1\\r\\n2" }`,
      detail: "Podman converts CR LF to LF",
    });
    const exposed = { detail: "can read the process list" };
    const labels = 'labels = { a = sensitive("hush") }';
    triggers("container", "secret-exposed", { settings: `${web}; ${labels}`, ...exposed });
    triggers("container_network", "secret-exposed", { settings: `name = "labelled"; ${labels}`, ...exposed });
    triggers("container_volume", "secret-exposed", { settings: `name = "labelled"; ${labels}`, ...exposed });
    triggers("container", "referenced-object-not-found", {
      settings: `${web}; networks = ["missing"]`,
      detail: 'The network "missing"',
    });
    triggers("container_network", "in-place-update-unsupported", {
      setUp: "podman network create used; podman create --name member --network used localhost/web:1",
      settings: 'name = "used"; internal = true',
      detail: "the container member uses it",
    });
    triggers("container_volume", "in-place-update-unsupported", {
      setUp: "podman volume create pages; podman create --name reader -v pages:/pages localhost/web:1",
      settings: 'name = "pages"; labels = { a = "1" }',
      detail: "the container reader uses it",
    });
    triggers("container_network", "object-in-use", {
      earlier: 'name = "joined"',
      drift: "podman create --name guest --network joined localhost/web:1",
      detail: "the container guest uses it",
    });
    triggers("container_volume", "object-in-use", {
      earlier: 'name = "mounted"; on_remove = "delete"',
      drift: "podman create --name writer -v mounted:/pages localhost/web:1",
      detail: "the container writer uses it",
    });
  });
});
