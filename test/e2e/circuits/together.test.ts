/** Plans all ready-made circuits for one host. The files that use their scenarios apply them. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { setUpCircuitScenarios } from "./circuit-scenarios.ts";
import { repositoryRoot } from "./lab-project.ts";
import { backendScenarios, webScenarios } from "./service-scenarios.ts";
import { prepareForSystem, systemScenarios } from "./system-scenarios.ts";

const scenarios = { ...systemScenarios, ...webScenarios, ...backendScenarios };

test("every ready-made circuit has a scenario", () => {
  // The lab's repository lacks logrotate, so only the module's own tests run it.
  // The patch module belongs in a procedure, and patch.test.ts runs it.
  // The release module needs an application to deploy, and release.test.ts runs it.
  // The worker module needs Temporal and a backend, and worker.test.ts runs it.
  // The postgresql_switchover module needs two servers, and replication.test.ts runs it.
  const others = ["README.md", "logrotate", "patch", "postgresql_switchover", "release", "worker"];
  // These modules need a second machine or packages from the second repository, and have their own test files.
  others.push(
    "acme",
    "apache",
    "docker",
    "fail2ban",
    "keepalived",
    "mail_relay",
    "mariadb",
    "php_fpm",
    "prometheus",
    "wireguard",
  );
  const circuits = readdirSync(join(repositoryRoot, "circuits")).filter((name) => !others.includes(name));
  expect(Object.keys(scenarios).sort()).toEqual(circuits.sort());
});

describeLab("all ready-made circuits on one host", () => {
  const { host, place, configure } = setUpCircuitScenarios(labHosts(1), scenarios);

  test("are planned without conflicts, warnings or security findings", async () => {
    await prepareForSystem(host(), place());
    expect(await configure().run(2, "plan", "-detailed-exitcode")).not.toMatch(/Warning:|\[security\//);
  });
});
