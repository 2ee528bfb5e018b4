/** Tests `firewall_rule` with the real nftables, ufw and firewalld. Each rule is verified by opening a connection. */
import { connect } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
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
    listRules: "nft list ruleset",
    reorder:
      "nft delete rule inet conn3x input handle $(nft -a list ruleset | sed -n '/dport 2201 .*ordered/s/.*handle //p'); nft 'add rule inet conn3x input tcp dport 2201 accept comment \"conn3x ordered\"'",
    reload: "systemctl restart nftables",
    stop: clearTable,
  },
  {
    backend: "ufw",
    start: "true",
    tamper: "iptables -F ufw-user-input; iptables -A ufw-user-input -p tcp -j ACCEPT",
    listRules: "iptables -S ufw-user-input",
    reorder: "ufw delete allow 2201/tcp; ufw allow 2201/tcp comment 'conn3x ordered'",
    reload: "ufw reload",
    stop: "ufw --force reset",
  },
  {
    backend: "firewalld",
    start:
      'sed -i \'s/<zone>/<zone target="ACCEPT">/; /"ssh"/d\' /usr/lib/firewalld/zones/public.xml; systemctl unmask firewalld; systemctl start firewalld',
    tamper: 'firewall-cmd --permanent --remove-rich-rule "$(firewall-cmd --list-rich-rules | grep 2201)"',
    listRules: "firewall-cmd --list-rich-rules | sort -t'\"' -nk2",
    reorder:
      'rule=$(firewall-cmd --list-rich-rules | grep \'"-30000".*"2201"\'); firewall-cmd --remove-rich-rule "$rule"; firewall-cmd --add-rich-rule "$(echo "$rule" | sed s/-30000/-29500/)"',
    reload: "firewall-cmd --reload",
    stop: "systemctl mask --now firewalld",
  },
];

describeLab("firewall rules", () => {
  const { lab, host, made, apply, again, problem, planProblems, driver, ssh } = createKindFixture();
  const senders = labHosts(1);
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

  /** Sends a packet of each protocol, and returns the numbers of those that pass the host's firewall. */
  async function listAdmitted(): Promise<readonly number[]> {
    const numbers = [47, 50, 51, 112];
    await sh(
      `nft 'table ip count { chain late { type filter hook input priority 500; ${numbers.map((one) => `ip protocol ${one} counter comment "${one}";`).join(" ")} }; }'`,
    );
    const [sender] = senders.hosts;
    const send = `for (@ARGV) { socket(S, AF_INET, SOCK_RAW, $_) or die $!; send(S, "\\0" x 32, 0, sockaddr_in(0, inet_aton("${host().address}"))) }`;
    await sender.must(`perl -MSocket -e '${send}' ${numbers.join(" ")}; sleep 0.3`);
    const counters = await sh("nft list table ip count; nft delete table ip count");
    return [...counters.matchAll(/packets [1-9].*"(\d+)"/g)].map(([, number]) => Number(number));
  }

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

  test.for([
    ["firewall_rule", 'port = "80"; action = "deny"', 'port = "80"; action = "deny"'],
    ["firewall_rules", 'rules = ["deny 80"]', 'rules = ["deny 80", "deny 81"]'],
  ] as const)("%s completes a failed create without deleting its rules", async ([name, first, second]) => {
    const steps = (settings: string) => ({ a: [name, `backend = "nftables"; ${settings}`] as const });
    const { run } = createStepRunner(lab);
    const [unit, spy] = ["/etc/systemd/system/conn3x-firewall.service", "/usr/local/sbin/nft"];
    // The unit is written after the rules have been loaded and saved.
    await sh(`${clearTable}; rm -f ${unit} /etc/systemd/system/*/conn3x-firewall.service; mkdir ${unit}`);
    await run(steps(first), "apply -auto-approve", 1);
    await sh(`rmdir ${unit}; : >/run/counts
printf '%s\\n' '#!/bin/sh' '/usr/sbin/nft list ruleset | grep -c "80 drop" >>/run/counts' 'exec /usr/sbin/nft "$@"' >${spy}
chmod 755 ${spy}`);
    await run(steps(second), "apply -auto-approve");
    expect(await sh(`rm ${spy}; sort -u /run/counts`)).toBe("1");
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
    ({ backend, start, tamper, listRules, reorder, reload, stop }) => {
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

      test("admits a protocol without ports from one source, and no other protocol", async () => {
        await made(kind, { ...on, port: "22" });
        await made(kind, { ...on, action: "reject" });
        const settings = { ...on, protocol: "vrrp", source: "10.0.0.0/8" };
        const rule = await made(kind, settings);
        expect(await again(kind, settings, rule)).toBe("none");
        expect(await listAdmitted()).toEqual([112]);
        const others = ["ah", "esp", "gre"].map((protocol) => `allow ${protocol}`);
        const list = await made("firewall_rules", { ...on, rules: others });
        await sh(reload);
        await expect.poll(listAdmitted, { timeout: 30_000 }).toEqual([47, 50, 51, 112]);
        await driver("firewall_rules").apply(list, undefined);
        await driver(kind).apply(rule, undefined);
        expect(await listAdmitted()).toEqual([]);
      });

      test("keeps an ordered list in order after edits and drift, ahead of the other rules", async () => {
        const [first, range, second] = ["allow 2201/tcp", "reject 2200-2210/tcp", "allow 2202/tcp"];
        const listPorts = async () => (await sh(listRules)).match(/\b220\d/g);
        await made(kind, { ...on, port: "22" });
        await made(kind, { ...on, action: "reject" });
        const setRules = (rules: readonly string[], prior?: Parameters<typeof made>[2]) =>
          made("firewall_rules", { ...on, rules }, prior);
        let list = await setRules([first, range, "deny all from 2001:db8:1::/48"]);
        expect(await open()).toEqual([true, false]);

        list = await setRules([first, second, range], list);
        expect((await listPorts())?.slice(0, 3)).toEqual(["2201", "2202", "2200"]);
        expect(await open()).toEqual([true, true]);

        await sh(reorder);
        expect(await open()).toEqual([false, true]);
        list = await setRules([first, second, range], await driver("firewall_rules").read(list));
        expect(list.decision.reasons).toMatchObject([{ kind: "drift" }]);
        expect(await open()).toEqual([true, true]);

        list = await setRules([second, range, first], list);
        await made(kind, { ...on, port: "2300" });
        await sh(reload);
        await expect.poll(open, { timeout: 30_000 }).toEqual([false, true]);

        list = await setRules([second, first], list);
        expect(await open()).toEqual([true, true]);
        expect(
          problem(await apply("firewall_rules", { ...on, rules: ["reject 20-30/tcp"] }, list)),
        ).toContain("The change was rolled back");
        expect(await open()).toEqual([true, true]);
      });
    },
  );

  test("nftables keeps other tables, warns if one overrides a rule, and persists across reboots", {
    timeout: 180_000,
  }, async () => {
    await sh(
      "nft 'table inet theirs { chain input { type filter hook input priority 0; policy drop; ct state established accept; tcp dport { 22, 2201, 2202 } accept; }; }'",
    );
    expect(await planProblems(kind, { backend: "nftables", port: "80" })).toMatchObject([
      { detail: expect.stringContaining("`policy drop` in the nftables table inet theirs") },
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
