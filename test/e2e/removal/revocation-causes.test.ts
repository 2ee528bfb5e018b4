/** Checks that each engine finds the cause of a removal, and keeps the access that another step still declares. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createProject, listRunners, renderCircuit, renderLogin } from "../engines/changing-hosts.ts";

describeLab("the cause of a revocation", { timeout: 300_000 }, () => {
  const lab = labHosts(2);
  const adopt = (...names: readonly string[]) =>
    Promise.all(
      lab.hosts.map((host) =>
        host.must(`for name in ${names.join(" ")}; do
userdel "$name" 2>/dev/null; useradd "$name" && echo "$name ALL=NOPASSWD: ALL" >"/etc/sudoers.d/$name"
done`),
      ),
    );
  const listSudoers = (host: 0 | 1) =>
    lab.hosts[host].must(
      'for name in ann ben; do runuser -u "$name" -- sudo -n true 2>/dev/null && echo "$name"; done | xargs',
    );
  const rule = (name: string) =>
    `name = ${name}\nusers = [${name}]\ncommands = ["/usr/bin/true"]\nnopasswd = true`;
  const ruleStep = (step: string, name: string, more = "") =>
    `step "${step}" {\n${more}\nsudoers {\n${rule(`"${name}"`)}\n}\n}\n`;
  const otherStep = 'step "other" {\ndirectory { path = "/srv/other" }\n}\n';

  describe.each(listRunners("embedded", "cli", "plain"))("$title", (runner) => {
    test("keeps a rule and a membership that another step declares, and revokes the other membership", async () => {
      await adopt("ann", "ben");
      const [web] = lab.hosts;
      const member = (step: string, groups: string) =>
        `step "${step}" {\nuser {\nname = "ben"\ngroups = ${groups}\nappend = true\n}\n}\n`;
      const staying = ruleStep("first", "ann") + member("base", '["adm"]');
      const project = createProject(runner);
      await project.configure(renderCircuit(lab.lab, { web }), {
        steps: staying + ruleStep("second", "ann") + member("extra", '["adm", "sudo"]'),
      });
      await project.converge();
      await project.configure(renderCircuit(lab.lab, { web }), { steps: staying });
      await project.converge();
      expect(await listSudoers(0)).toBe("ann ben\n");
      expect(await web.must("id -Gn ben")).toBe("ben adm\n");
    });

    test("revokes the last access of a host that stays, and keeps access that a removed block names", async () => {
      await adopt("ann", "ben");
      const circuit = renderCircuit(lab.lab, { web: lab.hosts[0] });
      const project = createProject(runner);
      await project.configure(circuit, {
        steps: otherStep + ruleStep("ann", "ann") + ruleStep("ben", "ben"),
      });
      await project.converge();
      const resources = "removed {\nfrom = conn3x_sudoers.web__ben\nlifecycle { destroy = false }\n}\n";
      await project.configure(circuit, { steps: otherStep, resources });
      await project.converge();
      expect(await listSudoers(0)).toBe("ben\n");
    });

    test("revokes a key that a hand-written resource loses", async () => {
      await adopt("ann", "ben");
      const project = createProject(runner);
      const ssh = renderLogin(lab.lab).replace("ssh {", `ssh = {\naddress = "${lab.hosts[0].address}"`);
      for (const names of ['["ann", "ben"]', '["ben"]']) {
        const resources = `resource "conn3x_sudoers" "people" {\nfor_each = toset(${names})\n${rule("each.key")}${ssh}\n}\n`;
        await project.configure("hosts = {}", { steps: "", resources });
        await project.converge();
      }
      expect(await listSudoers(0)).toBe("ben\n");
    });

    // The embedded engine does not run resources of other providers.
    test.runIf(runner.engine)(
      "keeps the access of a host that a resource no longer provides, or refuses with advice that works",
      async () => {
        await adopt("ann", "ben");
        const project = createProject(runner);
        const configure = (count: number, more = "") =>
          project.configure(
            `hosts = { for name, one in terraform_data.machine : name => one.input }${renderLogin(lab.lab)}`,
            {
              steps: otherStep + ruleStep("ann", "ann", more),
              resources: `resource "terraform_data" "machine" {
            for_each = { ${lab.hosts.slice(0, count).map(({ name, address }) => `${name} = "${address}"`)} }
            input    = each.value
          }`,
            },
          );
        await configure(2);
        await project.converge();
        await configure(1);
        if (runner.isPlain) {
          const { status, output } = await project.run(["apply", "-auto-approve"]);
          expect(status, output).toBe(1);
          expect(output).toContain("Cannot determine whether to revoke access");
          await configure(2, 'on_remove = "keep"');
          await project.converge();
          await configure(1, 'on_remove = "keep"');
        }
        await project.converge();
        expect(await listSudoers(1)).toBe("ann ben\n");
      },
    );
  });

  test.each(listRunners("embedded", "cli"))(
    "$title revokes the access of a removed top-level module",
    async (runner) => {
      await adopt("ann", "ben");
      const project = createProject(runner);
      mkdirSync(join(project.directory, "people"));
      writeFileSync(
        join(project.directory, "people/main.circuit.hcl"),
        `circuit "people" {\n${renderCircuit(lab.lab, { web: lab.hosts[0] })}${ruleStep("ann", "ann")}}\n`,
      );
      for (const resources of ['module "people" { source = "./people" }\n', ""]) {
        await project.configure("hosts = {}", { steps: "", resources });
        await project.converge();
      }
      expect(await listSudoers(0)).toBe("ben\n");
    },
  );
});
