/** Tests the ready-made circuits for certificates, nginx and HAProxy on one host. */
import { beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import {
  defineApplyAndRepairTests,
  defineRejectionTests,
  defineUpgradeAndRemovalTests,
  setUpCircuitScenarios,
} from "./circuit-scenarios.ts";
import { installCurl, webScenarios } from "./service-scenarios.ts";

describeLab("ready-made circuits for web services", { timeout: 600_000 }, () => {
  const stage = setUpCircuitScenarios(labHosts(1), webScenarios);
  const { host, configure, check } = stage;

  beforeAll(() => installCurl(host()));

  defineApplyAndRepairTests(stage);

  test("listen = host.address makes HAProxy listen only on the host's address", async () => {
    await configure({ haproxy: { check_path: "listen = host.address\ncheck_path" } }).apply("-step=haproxy");
    await check({ "ss -Hltn sport = :8000 | awk '{ print $4 }'": `${host().address}:8000` });
    await configure().apply("-step=haproxy");
  });

  test("HAProxy refuses to drain its last server or an unknown server", async () => {
    await check({
      "haproxy-server ready shop/web2 && haproxy-server drain shop/web1 && haproxy-server drain shop/web2 2":
        "shop/web2 is the last server that is up. First return another server to service: apply the last working release with -limit and the name of its host.",
      "haproxy-server ready shop/web1 && haproxy-server drain shop/web9": "shop/web9: No such server.",
    });
  });

  test("HAProxy does not count a server that has not been checked since a reload", async () => {
    await configure({ haproxy: { "127.0.0.2:8080": "127.0.0.2:1" } }).apply("-step=haproxy");
    const { stderr } = await host().exec("systemctl restart haproxy && haproxy-server drain shop/web1 5");
    expect(stderr).toContain("shop/web1 is the last server that is up.");
  });

  test("a server whose port changes while it is drained uses the new port afterwards", async () => {
    await configure({ haproxy: { "127.0.0.2:8080": "127.0.0.2:1" } }).apply("-step=haproxy");
    await host().must("haproxy-server drain shop/web2");
    await configure().apply("-step=haproxy");
    await host().must("haproxy-server drain shop/web2 && haproxy-server ready shop/web2");
    await check({ "haproxy-server status | grep -c UP$": "2" });
  });

  defineRejectionTests(stage, [["haproxy", { "8000": '8000\nbalance = "fair"' }, "balance only supports"]]);

  defineUpgradeAndRemovalTests(stage);
});
