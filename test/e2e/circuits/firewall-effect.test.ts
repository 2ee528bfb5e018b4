/** Compares what plans report about a firewall with real connections from a second host. */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import {
  createProject,
  labHostsPerTest,
  listRunners,
  type Runner,
  renderCircuit,
} from "../engines/changing-hosts.ts";
import { installScript } from "../software/software-fixture.ts";
import { readLabScript } from "./lab-project.ts";

const embedded: Runner = { title: "the embedded engine" };

/** Matches any warning but those that a plain engine prints for the provider under test and for installed packages. */
const anyWarning = /Warning: (?!Provider development|Change has side effects)/;

const callFirewall = (more = "") => `module "firewall" {
  source = "conn3x//firewall"
  allow  = { web = { ports = [80], from = ["anywhere"] } }
  ${more}
}
`;

/** Returns a script that loads a hand-written ruleset, which accepts SSH and applies the statements to the rest. */
const loadRuleset = (statements: string, policy = "drop") => `cat >/etc/nftables.conf <<'END'
flush ruleset
table inet filter {
  set web { type inet_service; elements = { 80 } }
  chain services { tcp dport { 80, 443 } counter accept comment "drop nothing"; }
  chain input {
    type filter hook input priority 0; policy ${policy};
    ct state vmap { established : accept, related : accept, invalid : drop }
    iif lo accept
    tcp dport 22 ct state new accept
    ${statements}
  }
}
END
systemctl enable --quiet nftables; systemctl reset-failed nftables; systemctl restart nftables`;

describeLab("the effect of a firewall", { timeout: 900_000 }, () => {
  const lab = labHostsPerTest(1);
  // This host only opens connections, so it needs no reset.
  const client = labHosts(1);
  const sh = (script: string) => lab.hosts[0].must(script);
  const isOpen = async (port: number) =>
    (await client.hosts[0].exec(`busybox nc -w 1 ${lab.hosts[0].address} ${port} -e true`)).status === 0;
  const listOpenPorts = async () => {
    const ports = [22, 80, 81];
    const results = await Promise.all(ports.map(isOpen));
    return ports.filter((_, index) => results[index]);
  };

  /** Serves the ports 80 and 81, and returns a project for the first host. */
  async function start(runner: Runner, steps: string) {
    await sh("for port in 80 81; do systemd-run --quiet busybox httpd -f -p $port; done");
    const project = createProject(runner);
    const configure = async (body: string) => {
      await project.configure(renderCircuit(lab.lab, { web: lab.hosts[0] }), { steps: body });
      if (runner.isPlain) await project.run(["get"]);
    };
    await configure(steps);
    return {
      ...project,
      configure,
      /** Requires an empty plan, which warns exactly if the second host finds other open ports than the declared ones. */
      async expectVerdict(change: string, cause: string | undefined, declared = [22, 80]) {
        await sh(change);
        const [{ status, output }, open] = await Promise.all([project.plan(), listOpenPorts()]);
        expect.soft(open.join() !== declared.join(), `${change}: ${open}`).toBe(cause !== undefined);
        expect.soft(status, `${change}: ${output}`).toBe(0);
        if (cause === undefined) expect.soft(output, change).not.toMatch(anyWarning);
        else expect.soft(output, change).toContain(cause);
      },
    };
  }

  async function expectToSurviveService(): Promise<void> {
    for (const action of ["start", "reload", "restart", "stop", "restart", "stop"]) {
      await sh(`systemctl reset-failed; systemctl ${action} nftables`);
      expect(await listOpenPorts(), action).toEqual([22, 80]);
    }
  }

  test("the rules survive every action of nftables.service, and their removal leaves no file", async () => {
    const project = await start(embedded, callFirewall('on_remove = "delete"'));
    await project.converge();
    await expectToSurviveService();
    await sh("echo broken >>/etc/nftables.conf; ! systemctl restart nftables");
    expect(await listOpenPorts()).toEqual([22, 80]);

    await project.configure('step "other" {\nassert { condition = true }\n}\n');
    await project.converge();
    expect(await sh("find /etc/systemd/system -name '*conn3x*' -o -name nftables.service.d")).toBe("");
    expect(await sh("systemctl show nftables -p NeedDaemonReload -p DropInPaths --value")).toMatch(
      /^\s*no\s*$/,
    );
  });

  test("a unit that stops together with nftables.service survives a step, and gets the drop-in with the next rule", async () => {
    const project = await start(embedded, callFirewall());
    await project.converge();
    await sh(`set -e; cd /etc/systemd/system; rm -rf nftables.service.d
      printf '%s\\n' '[Unit]' After=nftables.service PartOf=nftables.service ReloadPropagatedFrom=nftables.service \\
        '[Install]' WantedBy=nftables.service >>conn3x-firewall.service
      systemctl enable --quiet conn3x-firewall; systemctl start nftables
      systemctl restart conn3x-firewall`);
    expect((await project.plan()).status).toBe(0);
    for (const running of [false, true]) {
      await project.configure(
        `${callFirewall()}step "old" {\nservice {\nname = "nftables"\nrunning = ${running}\n}\n}\n`,
      );
      await project.converge();
      expect(await listOpenPorts()).toEqual([22, 80]);
    }
    await project.configure(callFirewall().replace("[80]", "[80, 443]"));
    await project.converge();
    await expectToSurviveService();
    expect(await sh("ls /etc/systemd/system/*/conn3x-firewall.service")).not.toContain("nftables");
  });

  test("the advice about a hand-written ruleset leads to a host that only filters as declared", async () => {
    await sh(`${installScript("nftables")}\n${loadRuleset("")}`);
    const project = await start(embedded, callFirewall());
    const advice = 'name = "nftables", running = false and enabled = false';
    expect((await project.converge()).output).toContain(advice);
    await project.expectVerdict(":", advice);

    const settings = advice.replace(/, | and /g, "\n");
    await project.configure(`${callFirewall()}step "old" {\nservice {\n${settings}\n}\n}\n`);
    await project.converge();
    await project.expectVerdict(":", undefined);
    await lab.hosts[0].reboot();
    await sh("for port in 80 81; do systemd-run --quiet busybox httpd -f -p $port; done");
    await project.expectVerdict(":", undefined);
  });

  test("every plan reports another table exactly if it blocks an allowed port", async () => {
    const project = await start(embedded, callFirewall());
    await project.converge();
    const blocked = "table inet filter";
    for (const [statements, policy, cause] of [
      ["jump services", "drop", undefined],
      ['iifname "host0" jump services', "drop", undefined],
      ["tcp dport @web accept", "drop", undefined],
      ["tcp dport 1-1023 accept; reject", "accept", undefined],
      ["ip saddr 192.0.2.0/24 drop; tcp dport 25 drop; udp dport 80 drop", "accept", undefined],
      ["ip saddr 192.0.2.0/24 tcp dport 80 accept", "drop", blocked],
      ["udp dport 80 accept; counter drop", "accept", blocked],
      ["tcp dport 80 reject; jump services", "accept", blocked],
    ] as const)
      await project.expectVerdict(loadRuleset(statements, policy), cause);
    const ufw = `systemctl stop nftables\n${installScript("ufw")}\nufw allow 22/tcp; ufw --force enable`;
    await project.expectVerdict(ufw, 'Set backend = "ufw"');
    await project.expectVerdict("ufw allow 80,443/tcp", undefined);
  });

  test.each(listRunners("embedded", "plain"))(
    "every plan reports a ufw rule that defeats the default deny ($title)",
    async (runner) => {
      await sh(`${installScript("ufw")}\nufw allow from any to any`);
      const project = await start(runner, callFirewall('backend = "ufw"'));
      expect((await project.converge()).output).toContain("may have no effect");
      await project.expectVerdict(":", "-A ufw-user-input -j ACCEPT");
      await project.expectVerdict(
        "ufw delete allow from any to any; ufw allow 8080; ufw allow in on wg0; ufw allow from 192.0.2.0/24; ufw insert 1 deny from 198.51.100.7",
        undefined,
      );
      await project.expectVerdict("ufw allow in on host0", "-A ufw-user-input -i host0 -j ACCEPT");
      await project.expectVerdict(
        "ufw delete allow in on host0; ufw allow in on host0 to any port 8081",
        undefined,
      );
      const { address } = lab.hosts[0];
      const network = address.replace(/\d+$/, "0/24");
      for (const [rule, cause] of [
        [`allow in on host0 to ${address}`, `-d ${address}/32 -i host0 -j ACCEPT`],
        [`allow to ${address}`, `-d ${address}/32 -j ACCEPT`],
        [`allow to ${network}`, `-d ${network} -j ACCEPT`],
        ["limit in on host0", "-A ufw-user-input -i host0 -j ufw-user-limit-accept"],
        ["allow to 198.51.100.1", undefined],
        [`allow in on wg0 to ${address}`, undefined],
      ] as const) {
        await project.expectVerdict(`ufw ${rule}`, cause);
        await sh(`ufw delete ${rule}`);
      }
      await project.expectVerdict("iptables -I INPUT -i host+ -j ACCEPT", "-i host+");
      await project.expectVerdict("iptables -R INPUT 1 ! -i wg0 -j ACCEPT", "! -i wg0");
      await project.expectVerdict("iptables -R INPUT 1 ! -i host0 -j ACCEPT", undefined);
    },
  );

  test("every plan reports the rules that precede those of ufw", async () => {
    const absent = 'step "closed" {\nfirewall_rule {\nport = "81"\nstate = "absent"\n}\n}\n';
    const project = await start(embedded, callFirewall('backend = "ufw"') + absent);
    await project.converge();
    await project.expectVerdict("ufw allow 81:90/tcp", "Port remains open");
    await project.expectVerdict("ufw delete allow 81:90/tcp; ufw insert 1 deny 70:80/tcp", "70:80 -j DROP");
    await project.expectVerdict("ufw delete deny 70:80/tcp; iptables -I INPUT -p tcp -j ACCEPT", "-A INPUT");
    await sh("iptables -D INPUT 1");

    await project.configure(callFirewall(`backend = "ufw"\nblock = ["${client.hosts[0].address}"]`));
    await project.converge();
    await project.expectVerdict(":", undefined, []);
    await project.expectVerdict("ufw insert 1 allow 81/tcp", "--dport 81 -j ACCEPT", []);
  });

  test("every plan checks the rules of firewalld and of an ordered list", async () => {
    await sh(`set -e; systemctl mask firewalld; ${installScript("nftables iptables firewalld")}
      systemctl reload dbus; systemctl unmask firewalld; systemctl start firewalld; firewall-cmd --state`);
    const list = `step "list" {
      firewall_rules { rules = ["allow 22/tcp", "allow 80/tcp", "deny 80-81/tcp"] }
    }\n`;
    const project = await start(embedded, list + callFirewall('backend = "firewalld"'));
    await project.converge();
    await project.expectVerdict("firewall-cmd --add-service=https", undefined);
    await project.expectVerdict(
      `firewall-cmd --add-rich-rule 'rule priority="-32000" port port="1-65535" protocol="tcp" accept'`,
      "deny 80-81/tcp",
    );
  });

  test("a rule without a zone is refused or reported if no interface is in firewalld's default zone", async () => {
    await sh(`set -e; systemctl mask firewalld; ${installScript("nftables iptables firewalld")}
      systemctl reload dbus; systemctl unmask firewalld; systemctl start firewalld; firewall-cmd --state`);
    const project = await start(embedded, callFirewall('backend = "firewalld"'));
    await project.converge();
    await project.expectVerdict(":", undefined);
    await project.expectVerdict("firewall-cmd --zone=work --change-interface=host0", 'Set zone = "work"');

    const callWithNewPort = (more: string) =>
      callFirewall(`backend = "firewalld"\n${more}`).replace("[80]", "[80, 81]");
    await project.configure(callWithNewPort(""));
    const refused = await project.plan();
    expect(refused.output).toMatch(/Error: No interface in the default zone.*Set zone = "work"/s);
    await project.configure(callWithNewPort('zone = "work"'));
    await project.converge();
    await project.expectVerdict(":", undefined, [22, 80, 81]);
  });

  test.each(["podman", "docker"])("every plan reports a port that %s publishes", async (engine) => {
    await sh(`engines=${engine}\n${readLabScript("container-engines.sh")}`);
    const project = await start(embedded, callFirewall());
    await project.converge();
    const publish = (port: string) => sh(`${engine} run -d -p ${port}:80 localhost/web:1`);
    await publish("127.0.0.1:8082");
    expect(await isOpen(8082)).toBe(false);
    await project.expectVerdict(":", undefined);

    await publish("8080");
    await expect.poll(() => isOpen(8080), { timeout: 20_000 }).toBe(true);
    const { status, output } = await project.plan();
    expect([status, output.match(/forwards port [^,]+/g)]).toEqual([0, ["forwards port 8080/tcp"]]);
    await project.configure(callFirewall().replace("[80]", "[80, 8080]"));
    await project.converge();
    await project.expectVerdict(":", undefined);
  });

  test.each([
    ...listRunners("embedded", "plain", "cli").map((runner) => ({ ...runner, backend: "nftables" })),
    { ...embedded, backend: "ufw" },
  ])("narrows and moves ssh_from in one apply ($title, $backend)", async ({ backend, ...runner }) => {
    const controller = lab.hosts[0].address.replace(/\d+$/, "1");
    // A change to an earlier step makes OpenTofu delete the old rule before it creates the new one.
    const from = (source: string) =>
      `step "note" {\nfile {\npath = "/srv/note"\ncontent = "${source}"\n}\n}\n` +
      callFirewall(`on_remove = "delete"\nbackend = "${backend}"\nssh_from = ["${source}"]`);
    const project = await start(runner, from(controller));
    const listSshRules = () =>
      sh(`${backend === "ufw" ? "iptables -S ufw-user-input" : "nft list ruleset"} | grep 'dport 22'`);
    const change = async (source: string) => {
      await project.configure(from(source));
      expect((await project.converge()).output).not.toMatch(anyWarning);
      expect((await listSshRules()).trim().split("\n")).toHaveLength(1);
    };
    await change(controller);
    expect(await listOpenPorts()).toEqual([80]);
    await change("anywhere");
    expect(await listOpenPorts()).toEqual([22, 80]);
    await change(controller.replace(/1$/, "0/30"));
    // This deletes the previous successor, which must not count as adopted.
    await change(controller.replace(/1$/, "0/31"));
    expect(await listOpenPorts()).toEqual([80]);

    await project.configure(from("192.0.2.0/24"));
    const { status, output } = await project.run(["apply", "-auto-approve"]);
    expect(status).toBe(1);
    expect(output).toMatch(/Change removes access for the current login.*The change was rolled back/);
    expect(await listSshRules()).toContain("/31");
  });
});
