/** Tests certificates, nginx and HAProxy together: their READMEs, package upgrades, other engines and removal. */
import { beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import {
  defineApplyAndRepairTests,
  defineUpgradeAndRemovalTests,
  setUpCircuitScenarios,
} from "./circuit-scenarios.ts";
import { installCurl, webScenarios, withHardenedLogins } from "./service-scenarios.ts";

describeLab("ready-made circuits for web services", { timeout: 600_000 }, () => {
  const stage = setUpCircuitScenarios(labHosts(1), webScenarios, withHardenedLogins);

  beforeAll(() => installCurl(stage.host()));

  defineApplyAndRepairTests(stage);

  // The name is not in DNS. nginx redirects it to HTTPS, and HAProxy does not listen on 127.0.0.1.
  const withHealthUrls = (nginxBackend: number, haproxyBackend: number) =>
    stage.configure({
      nginx: {
        sites: 'health_urls = ["http://shop.example.org/health"]\nsites',
        "127.0.0.1:8080": `127.0.0.1:${nginxBackend}`,
      },
      haproxy: {
        services: 'health_urls = ["http://shop.example.org:8000/health"]\nservices',
        check_path: "listen = host.address\ncheck_path",
        '8080", web2 = "127.0.0.2:8080': `${haproxyBackend}`,
      },
    });

  test.each([
    ["nginx", 8079, 8080, 502],
    ["haproxy", 8080, 8079, 503],
  ])("%s restores a wrong backend port that fails a health URL", async (_, nginx, haproxy, status) => {
    await withHealthUrls(8080, 8080).apply();
    const output = await withHealthUrls(nginx, haproxy).run(1, "apply", "-auto-approve");
    expect(output.replace(/[\s│]+/g, " ")).toMatch(new RegExp(`/health: .*${status}.*is healthy again`));
    const { address } = stage.host();
    await stage.check({ [`curl -sS https://localhost/health ${address}:8000/health`]: "okok" });
  });

  defineUpgradeAndRemovalTests(stage);
});
