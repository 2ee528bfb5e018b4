/** Removes hardening modules and their hosts. The expected results are read from the hosts. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { createProject, labHostsPerTest, listRunners, renderCircuit } from "./changing-hosts.ts";

const forget = 'on_host_removed = "forget"';

const hardening = (more = "", ports = "80, 443") => `
  module "firewall" {
    source = "conn3x//firewall"
    allow  = { web = { ports = [${ports}], from = ["anywhere"] } }
    ${more}
  }
  module "sshd" {
    source = "conn3x//sshd"
    ${more}
  }
`;

describeLab("removing the hardening of a host", { timeout: 600_000 }, () => {
  const lab = labHostsPerTest(2);

  const listRules = async (host: LabHost) =>
    (
      await host.exec("nft list ruleset | grep -v saddr | grep -oE 'tcp dport [0-9]+|drop$' | xargs")
    ).stdout.trim();
  const readRootLogin = (host: LabHost) => host.must("sshd -T | tr A-Z a-z | grep permitrootlogin");

  test.each(listRunners("embedded"))(
    "keeps the hardening of a removed host or module, but revokes a removed port ($title)",
    async (runner) => {
      const [kept, removed] = lab.hosts;
      const project = createProject(runner);
      const apply = async (hosts: Record<string, LabHost>, steps: string) => {
        await project.configure(renderCircuit(lab.lab, hosts), { steps });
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

  test.each(listRunners("embedded", "plain"))(
    "warns before it removes the hardening of a host ($title)",
    async (runner) => {
      const [kept, removed] = lab.hosts;
      const project = createProject(runner);
      const steps = hardening('on_remove = "delete"');
      await project.configure(renderCircuit(lab.lab, { kept, removed }), { steps });
      if (runner.isPlain) await project.run(["get"]);
      await project.converge();
      await project.configure(renderCircuit(lab.lab, { kept }), { steps });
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

  test.each(listRunners("embedded", "plain", "cli"))(
    "warns about AllowUsers only if its last line is removed ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      const allow = (...users: string[]) =>
        project.configure(renderCircuit(lab.lab, { host }), {
          steps: `step "allow" {
for_each = toset(${JSON.stringify(users)})
sshd {
name = each.key
settings = { AllowUsers = "deploy \${each.key}" }
}
}
`,
        });
      const warning = "no longer restricts which users";
      await allow("plain", "root");
      await project.converge();
      await allow();
      expect((await project.plan()).output).toContain(warning);
      await allow("plain");
      expect((await project.converge()).output).not.toContain(warning);
      const allowed = await host.must("sshd -T | tr A-Z a-z | grep allowusers");
      expect(allowed).toBe("allowusers deploy\nallowusers plain\n");
    },
  );
});
