/** Runs the shared suites for `compose`, and the content suite for quadlets. Both need Debian 13. */

import { beforeAll } from "vitest";
import { contentCases } from "../../contract/foreign-content/content-cases.ts";
import { contentSuite } from "../../contract/foreign-content/content-suite.ts";
import { installCompose } from "../../support/lab/compose.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { defineDiagnosticCases } from "../diagnostics/diagnostic-cases.ts";
import { labContractSuite } from "../lab-contract.ts";
import { composeCases } from "../removal/cases.ts";
import { defineRemovalTests } from "../removal/removal-suite.ts";

describeLab("compose", { timeout: 300_000 }, () => {
  const lab = labHosts(1);
  lab.useProfile("debian-13");
  const triggers = defineDiagnosticCases(lab);

  beforeAll(async () => {
    await lab.hosts[0].must(`engines=docker\n${installCompose}`);
  }, 500_000);

  const stage = labContractSuite(lab, import.meta.filename);
  contentSuite(
    () => ({ ...stage(), directories: ["/etc/containers"], store: "/var/lib/conn3x-copies" }),
    contentCases.filter(({ needsEngines }) => needsEngines),
  );
  defineRemovalTests(lab, composeCases);

  triggers("compose", "invalid-compose-file", {
    settings:
      'name = "bad"; engine = "docker"; directory = "/srv/bad"; secret_environment = { PORT = "hush" }; content = "services: { web: { image: a, ports: [$PORT] } }"',
    detail: /containerPort: \(sensitive\)$/,
  });
  triggers("compose", "secret-exposed", {
    setUp: "mkdir /srv/public; printf 'services: { web: { image: hush } }' >/srv/public/compose.yaml",
    settings:
      'name = "public"; engine = "docker"; directory = "/srv/public"; content = sensitive("services: { web: { image: hush } }")',
    detail: "chmod 600",
  });
  triggers("compose", "port-bypasses-firewall", {
    setUp: "apt-get install -y ufw && ufw allow 22/tcp && ufw --force enable && ufw deny 8080/tcp",
    settings:
      'name = "open"; engine = "docker"; directory = "/srv/open"; content = "services: { web: { image: a, ports: [\'8080:80\'] } }"',
    detail: "publishes port 8080 on all addresses",
  });
});
