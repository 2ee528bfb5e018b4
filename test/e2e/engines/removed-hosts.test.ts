/** Removes running hosts and hardening modules under every engine. The expected results are read from the hosts. */
import { beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { createProject, listRunners, standardSteps } from "./changing-hosts.ts";

const forget = 'on_host_removed = "forget"';

const hardening = (more = "", ports = "80, 443") => `
  module "firewall" {
    source = "conn3x//firewall"
    allow  = { web = { ports = [${ports}] } }
    ${more}
  }
  module "sshd" {
    source = "conn3x//sshd"
    ${more}
  }
`;

describeLab("removing a host that keeps running", { timeout: 600_000 }, () => {
  const lab = labHosts(2);
  beforeEach(() => Promise.all(lab.hosts.map((host) => host.reset())).then(() => undefined));

  const circuit = (hosts: Readonly<Record<string, LabHost>>, more = "") => `
  hosts = { ${Object.entries(hosts)
    .map(([name, { address }]) => `${name} = "${address}"`)
    .join(", ")} }
  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    known_hosts_file = "${lab.lab.knownHostsFile}"
    agent            = false
    become           = true
  }
  ${more}`;
  const countLogins = (host: LabHost) =>
    host.must("journalctl --sync; journalctl -u ssh -o cat | grep -c 'for deploy'");
  const listRules = async (host: LabHost) =>
    (
      await host.exec("nft list ruleset | grep -v saddr | grep -oE 'tcp dport [0-9]+|drop$' | xargs")
    ).stdout.trim();
  const readRootLogin = (host: LabHost) => host.must("sshd -T | grep permitrootlogin");

  for (const [moment, runners] of [
    ["before", listRunners("plain")],
    ["when", listRunners("embedded", "plain", "module", "cli")],
  ] as const)
    test.each(runners)(
      `forgets a host without connecting if on_host_removed is set ${moment} it is removed ($title)`,
      async (runner) => {
        const [kept, removed] = lab.hosts;
        const project = createProject(runner);
        const steps = `${standardSteps}
              step "member" {
                run_on = { address = "${kept.address}" }
                file {
                  path    = "/srv/member-\${host.name}"
                  content = "up"
                }
              }
            `;
        const maintenance = `
              maintenance "pool" {
                before "drain" {
                  run_on = { address = "${kept.address}" }
                  command { run = "echo \${host.name} >>/srv/drained" }
                }
                before "stop" {
                  command { run = "rm /srv/app/config" }
                }
                after "ready" {
                  command { run = "true" }
                }
              }`;
        await project.configure(
          circuit({ kept, removed }, (moment === "before" ? forget : "") + maintenance),
          { steps },
        );
        await project.converge();
        const logins = await countLogins(removed);
        await project.configure(circuit({ kept }, forget + maintenance), { steps });
        expect((await project.converge()).output).toContain("will be forgotten");
        expect(await countLogins(removed)).toBe(logins);
        expect(await removed.must("cat /srv/app/config; id -un app")).toBe("workers = 4\napp\n");
        expect(await kept.must("ls /srv/member-*; cat /srv/drained")).toBe("/srv/member-kept\nremoved\n");
        expect((await project.run(["state", "list"])).output).not.toContain("removed");
      },
    );

  test.each(listRunners("embedded", "plain", "cli"))(
    "adopts a forgotten host again, and destroys only the listed hosts ($title)",
    async (runner) => {
      const [kept, removed] = lab.hosts;
      const project = createProject(runner);
      for (const hosts of [{ kept, removed }, { kept }, { kept, removed }]) {
        await project.configure(circuit(hosts, forget));
        await project.converge();
      }
      const logins = await countLogins(removed);
      await project.configure(circuit({ kept }, forget));
      expect(await project.run(["destroy", "-auto-approve"])).toMatchObject({ status: 0 });
      expect(await countLogins(removed)).toBe(logins);
      await removed.must("id app");
      await kept.must("! id app");
    },
  );

  test.each(listRunners("embedded", "plain"))(
    "keeps the hardening of a removed host or module, but revokes a removed port ($title)",
    async (runner) => {
      const [kept, removed] = lab.hosts;
      const project = createProject(runner);
      const apply = async (hosts: Record<string, LabHost>, steps: string) => {
        await project.configure(circuit(hosts), { steps });
        if (runner.isPlain) await project.run(["get"]);
        return (await project.converge()).output;
      };
      await apply({ kept, removed }, hardening());
      expect(await apply({ kept }, hardening("", "443"))).not.toContain("weakens");
      expect(await listRules(removed)).toBe("tcp dport 22 tcp dport 443 tcp dport 80 drop");
      expect(await listRules(kept)).toBe("tcp dport 22 tcp dport 443 drop");
      await apply({ kept }, 'step "other" {\nassert { condition = true }\n}\n');
      expect(await listRules(kept)).toBe("tcp dport 22 tcp dport 443 drop");
      for (const host of lab.hosts) expect(await readRootLogin(host)).toBe("permitrootlogin no\n");
    },
  );

  test.each(listRunners("embedded", "plain", "cli"))(
    "warns before it removes the hardening of a host ($title)",
    async (runner) => {
      const [kept, removed] = lab.hosts;
      const project = createProject(runner);
      const steps = hardening("keep_on_removal = false");
      await project.configure(circuit({ kept, removed }), { steps });
      if (runner.isPlain) await project.run(["get"]);
      await project.converge();
      await project.configure(circuit({ kept }), { steps });
      const { output } = await project.plan();
      const warnings = runner.isPlain ? output : output.slice(output.indexOf("Plan:"));
      for (const text of ["opens every port", "password logins again", "root logins again", forget])
        expect(warnings).toContain(text);
      if (!runner.isPlain) {
        const json = (await project.run(["plan", "-json"])).output;
        expect(json.match(/"code":"removal-weakens-host"/g)).toHaveLength(1);
      }
      await project.converge();
      expect(await listRules(removed)).toBe("");
      expect(await readRootLogin(removed)).not.toBe("permitrootlogin no\n");
    },
  );
});
