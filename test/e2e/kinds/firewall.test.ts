/** Tests `firewall_rule` with the real nftables, ufw and firewalld. Each rule is verified by opening a connection. */
import { connect } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createStepRunner, type Step } from "../claims/step-runner.ts";
import { createKindFixture } from "../kind-fixture.ts";
import { labContractSuite } from "../lab-contract.ts";

const kind = "firewall_rule";
const clearTable = "nft flush ruleset; rm -f /etc/nftables.d/conn3x.nft";

const backends = [
  {
    backend: "nftables",
    start: clearTable,
    tamper: "nft insert rule inet conn3x input ip protocol tcp accept",
    reload: "systemctl restart nftables",
    stop: clearTable,
  },
  {
    backend: "ufw",
    start: "true",
    tamper: "iptables -F ufw-user-input; iptables -A ufw-user-input -p tcp -j ACCEPT",
    reload: "ufw reload",
    stop: "ufw --force reset",
  },
  {
    backend: "firewalld",
    start:
      'sed -i \'s/<zone>/<zone target="ACCEPT">/; /"ssh"/d\' /usr/lib/firewalld/zones/public.xml; systemctl unmask firewalld; systemctl start firewalld',
    tamper: 'firewall-cmd --permanent --remove-rich-rule "$(firewall-cmd --list-rich-rules | grep 2201)"',
    reload: "firewall-cmd --reload",
    stop: "systemctl mask --now firewalld",
  },
];

describeLab("firewall rules", () => {
  const { lab, host, made, apply, again, problem, planProblems, driver, ssh } = createKindFixture();
  const sh = async (script: string) => (await host().must(script)).trim();
  beforeAll(
    () =>
      sh(`set -e; systemctl mask firewalld; apt-get install -y --no-install-recommends nftables ufw firewalld; systemctl reload dbus
# The contract suite does not need these ports, and also runs on hosts without OpenSSH.
[ -x /usr/sbin/sshd ] || exit 0
printf 'Port %s\\n' 22 2201 2202 >/etc/ssh/sshd_config.d/ports.conf; systemctl restart ssh`),
    300_000,
  );

  const acceptsConnections = (port: number) =>
    new Promise<boolean>((resolve) => {
      const socket = connect(port, host().address).on("error", () => resolve(false));
      socket.on("connect", () => resolve(socket.destroy().destroyed));
    });
  const open = () => Promise.all([2201, 2202].map(acceptsConnections));

  labContractSuite(lab, import.meta.filename);

  test("keeps a rule that another step declares when a step changes its port", async () => {
    const rule = (port: number): Step => [kind, `backend = "nftables"; port = "${port}"`];
    const listPorts = async () => (await sh("nft list table inet conn3x")).match(/(?<=dport )\d+/g)?.sort();
    const { run } = createStepRunner(lab);
    await sh(clearTable);
    await run({ a: rule(80), b: rule(80) }, "apply -auto-approve");
    for (const [a, b] of [
      [80, 81],
      [81, 80],
      [80, 82],
    ] as const) {
      await run({ a: rule(a), b: rule(b) }, "apply -auto-approve");
      expect(await listPorts()).toEqual([a, b].map(String).sort());
    }
    await run({}, "apply -auto-approve");
    expect(await sh("nft list ruleset")).not.toContain("dport");
  });

  test("the lockout check accounts for ports that earlier steps open or move sshd to", async () => {
    const closing = { backend: "nftables", action: "deny" };
    await planProblems(kind, { backend: "nftables", port: "2222" });
    expect(await planProblems(kind, closing)).toHaveLength(1);
    await planProblems("sshd", { name: "a", settings: { Port: "2222" } });
    expect(await planProblems(kind, closing)).toEqual([]);
  });

  describe.each(backends)(
    "with $backend",
    { timeout: 300_000 },
    ({ backend, start, tamper, reload, stop }) => {
      // ufw and firewalld are detected automatically.
      const on = backend === "nftables" ? { backend } : {};
      beforeAll(() => sh(start), 120_000);
      afterAll(() => sh(stop), 120_000);

      test("warns about and rolls back a rule that blocks all traffic before SSH is allowed", async () => {
        const closing = { ...on, action: "reject" };
        expect(await planProblems(kind, closing)).toMatchObject([
          { severity: "warning", detail: expect.stringMatching(/logs in on port 22 from 10\./) },
        ]);
        expect(problem(await apply(kind, closing))).toMatch(
          /would lock Conn3x out.*The change was rolled back/s,
        );
        expect(await open()).toEqual([true, true]);
      });

      test("applies, updates, repairs and persists rules, and gives specific rules precedence", async () => {
        await made(kind, { ...on, port: "22" });
        const first = await made(kind, { ...on, port: "2202" });
        await made(kind, { ...on, action: "reject" });
        expect(await open()).toEqual([false, true]);

        const settings = { ...on, port: "2201" };
        const moved = await made(kind, settings, first);
        expect(await open()).toEqual([true, false]);

        await sh(tamper);
        const repaired = await made(kind, settings, await driver(kind).read(moved));
        expect(repaired.decision.reasons).toMatchObject([{ kind: "drift" }]);
        await sh(reload);
        await expect.poll(open, { timeout: 30_000 }).toEqual([true, false]);

        await made(kind, { ...on, port: "2200-2210", source: "10.0.0.0/8", action: "reject" });
        await made(kind, { ...on, port: "53", protocol: "udp", source: "2001:DB8:0::/32" });
        expect(await open()).toEqual([false, false]);
      });
    },
  );

  test("nftables keeps other tables, warns if one overrides a rule, and persists across reboots", {
    timeout: 180_000,
  }, async () => {
    await sh(
      "nft 'table inet theirs { chain input { type filter hook input priority 0; policy drop; ip protocol tcp accept; }; }'",
    );
    expect(await planProblems(kind, { backend: "nftables", port: "80" })).toMatchObject([
      { detail: expect.stringContaining("table inet theirs on the host drops") },
    ]);
    const settings = { backend: "nftables", port: "2201", action: "reject" };
    const stored = await made(kind, settings);
    await sh("nft list table inet theirs");
    const watched = { ...settings, drift: { mode: "warn" } };
    const tolerant = await made(kind, watched, stored);
    await sh("nft delete table inet conn3x");
    expect(await again(kind, watched, tolerant)).toBe("none");
    await made("reboot", { ssh: ssh() });
    expect(await open()).toEqual([false, true]);
    expect(await again(kind, settings, stored)).toBe("none");
  });
});
