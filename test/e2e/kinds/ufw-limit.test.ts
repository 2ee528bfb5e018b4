/** Tests the firewall kinds and the login test on a host that has ufw rules with a rate limit. */
import { beforeAll, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";
import { installScript } from "../software/software-fixture.ts";

const kind = "firewall_rule";

describeLab("ufw limit", () => {
  const { host, made, settled, driver, planProblems } = createKindFixture();
  const sh = (script: string) => host().must(script);
  /** Returns the actions of the IPv4 and then the IPv6 entries for a port, in the order in which ufw lists them. */
  const listActions = async (port: number) =>
    (await sh(`ufw status | sed -n '/^${port}[ /]/p'`)).match(/ALLOW|DENY|LIMIT|log/g)?.join(" ") ?? "";
  beforeAll(async () => {
    await sh(installScript("nftables ufw"));
    await sh("ufw allow OpenSSH && ufw --force enable");
  }, 300_000);

  test("adopts a limit rule, and keeps its port open when the step is removed", async () => {
    await sh("ufw limit 81/tcp");
    const adopted = await settled(kind, { port: "81" });
    expect.soft(adopted.decision.found).toBe("different");
    await driver(kind).apply(adopted, undefined);
    expect(await listActions(81)).toBe("ALLOW ALLOW");
  });

  test("adopts, changes and deletes a rule that logs", async () => {
    await sh("ufw allow log 82/tcp");
    const adopted = await settled(kind, { port: "82" });
    expect(adopted.decision.found).toBe("as_wanted");
    const limited = await settled(kind, { port: "82", action: "limit" }, adopted);
    expect(await listActions(82)).toBe("LIMIT log LIMIT log");
    await settled(kind, { port: "82", state: "absent" }, limited);
    expect(await listActions(82)).toBe("");
  });

  test("moves a limit ahead of another entry that allows the port", async () => {
    await sh("ufw allow 83");
    const limited = await settled(kind, { port: "83", action: "limit" }, await made(kind, { port: "83" }));
    expect(await listActions(83)).toBe("LIMIT ALLOW LIMIT ALLOW");
    await driver(kind).apply(limited, undefined);
    expect(await listActions(83)).toBe("ALLOW ALLOW");
  });

  test("warns about an entry without a protocol that takes precedence", async () => {
    await sh("ufw deny 86");
    expect(await planProblems(kind, { port: "86" })).toMatchObject([{ code: "firewall-rule-ineffective" }]);
  });

  test("an ordered list can limit a port, and its plan names a rule that it replaces", async () => {
    await sh("ufw limit log 84/tcp");
    const list = await settled("firewall_rules", { rules: ["limit 85/tcp", "allow 84/tcp"] });
    expect(JSON.stringify(list.decision)).toContain("replaces an existing limit rule with rule 2");
    expect([await listActions(84), await listActions(85)]).toEqual(["ALLOW ALLOW", "LIMIT LIMIT"]);
  });

  test("a plan accepts a limit for the login's port, but only with ufw", async () => {
    const rule = { port: "22", action: "limit" };
    expect(await planProblems(kind, { ...rule, backend: "nftables" })).toMatchObject([
      { severity: "error", detail: expect.stringContaining("Only ufw") },
    ]);
    expect(await planProblems(kind, rule)).toEqual([]);
  });

  test("login tests do not trip the limit, which keeps counting other clients", async () => {
    await sh("ufw limit OpenSSH");
    for (const last of [1, 2, 3, 4, 5, 6]) await made(kind, { source: `192.0.2.${last}`, action: "deny" });
    await sh("echo +192.0.2.1 >/proc/net/xt_recent/DEFAULT");
    for (const last of [1, 2, 3, 4, 5, 6])
      await made("line", { path: "/etc/hosts.deny", line: `sshd: 192.0.2.${last}` });
    expect(await sh("cat /proc/net/xt_recent/DEFAULT")).toContain("src=192.0.2.1 ");
  }, 180_000);
});
