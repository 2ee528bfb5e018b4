/** Checks that failures of steps with secrets give their reason, and that `-show-sensitive` affects only the terminal. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { collectFiles, type Evidence, expectNoTrace, findLeaks } from "../../support/secret-traces.ts";
import { createLabProject } from "../circuits/lab-project.ts";
import { installScript } from "../software/software-fixture.ts";

const password = "Kx7pQ2mZ-91fLw";

describeLab("the reason for a failure", { timeout: 240_000 }, () => {
  const lab = labHosts(1);
  beforeAll(
    () => lab.hosts[0].must(`${installScript("nginx postgresql restic")} && systemctl start postgresql`),
    500_000,
  );

  function createProject(steps: string, { isEphemeral = true } = {}) {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-reasons-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const project = createLabProject(directory, lab.lab, { password });
    project.write(
      "main.circuit.hcl",
      `variable "password" {\nsensitive = true\nephemeral = ${isEphemeral}\n}
      circuit "web" {\nhosts = { web1 = "${lab.hosts[0].address}" }\nssh {\nuser = "deploy"\nbecome = true\n}\n${steps}\n}\n`,
    );
    const fail = async (...args: readonly string[]) =>
      (await project.run(1, "apply", "-auto-approve", ...args)).replace(/\s+/g, " ");
    return { ...project, fail };
  }

  const site = (setting: string, directive: string) => `step "site" {
    file {
      path     = "/etc/nginx/site.conf"
      mode     = "0600"
      validate = "nginx -t -c %s"
      ${setting} = "events {}\\nhttp {\\n  server {\\n    set $token \${var.password};\\n    ${directive};\\n  }\\n}\\n"
    }
  }`;

  test.each(["content", "secret_content"])("of a validation of %s is shown", async (setting) => {
    const project = createProject(site(setting, "lisen 80"), { isEphemeral: setting !== "content" });
    expect(await project.fail()).toMatch(/\[emerg\].* unknown directive "lisen" in \/etc\/nginx\/\S+:5 /);
  });

  test("of a wrong backup password is shown", async () => {
    const project = createProject(`module "backup" {
      source = "conn3x//backup"\nrepository = "/srv/backups"\npassword = var.password\npaths = ["/etc/hostname"]
    }`);
    await project.run(0, "init");
    await project.apply();
    // A host that still has the previous password would rotate it.
    await lab.hosts[0].must("rm /etc/restic-backup/password");
    const output = await project.fail("-var=password=Qm4vT8-another-one");
    expect(output).toContain("wrong password or no key found");
    expectNoTrace("the output", output, [password, "Qm4vT8"]);
  });

  test("of a PostgreSQL role is shown", async () => {
    const project = createProject(
      'step "role" {\npostgresql_role {\nname = "shop"\npassword = var.password\n}\n}',
    );
    const setReadOnly = (value: string) =>
      lab.hosts[0].must(
        `cd / && su postgres -c "psql -c 'ALTER SYSTEM SET default_transaction_read_only = ${value}' -c 'SELECT pg_reload_conf()'"`,
      );
    await setReadOnly("on");
    const output = await project.fail();
    expect(output).toContain("cannot execute CREATE ROLE in a read-only transaction");
    expectNoTrace("the output", output, [password, "SCRAM-SHA-256$"]);
  });

  test("quotes a secret only with -show-sensitive, and only in the terminal", async () => {
    const project = createProject(site("secret_content", "${var.password} on"));
    const masked = await project.fail();
    expect(masked).toMatch(/unknown directive "\(sensitive value\)".* use -show-sensitive/);
    expectNoTrace("the output", masked, [password]);
    mkdirSync(join(project.directory, "kept"));
    await project.run(0, "plan", "-show-sensitive", "-out=kept/plan", "-plan-json=kept/plan.json");
    const report = ["-log=kept/logs", "-format=html", "-out=kept/report.html"];
    expect(await project.fail("-show-sensitive", ...report)).toContain(`unknown directive "${password}"`);
    expect(await project.fail("-show-sensitive", "-json")).toContain(`unknown directive \\"${password}`);
    expect(project.read("kept/report.html")).toContain("unknown directive");
    const evidence: Evidence = new Map([["the history", await project.run(0, "history", "-json")]]);
    rmSync(join(project.directory, "terraform.tfvars.json"));
    collectFiles(evidence, project.directory, "the runs");
    expect(findLeaks(evidence, { password })).toEqual([]);
    expect(await project.run(1, "plan", "-show-sensitive", "-untrusted")).toContain("not allowed");
  });

  test("-show-sensitive prints the sensitive values of plans, outputs and the state", async () => {
    const project = createProject(
      'step "token" {\ncommand {\nrun = "true"\nenvironment = { TOKEN = var.password }\n}\n}',
      { isEphemeral: false },
    );
    project.write("outputs.tf", 'output "token" {\nvalue = var.password\nsensitive = true\n}\n');
    const commands = [
      ["plan", "-expand", "-out=saved"],
      ["show", "saved"],
      ["apply", "-auto-approve"],
      ["show"],
      ["output"],
    ];
    for (const args of commands) {
      expect(await project.run(0, ...args)).not.toContain(password);
      expect(await project.run(0, args[0]!, "-show-sensitive", ...args.slice(1))).toContain(password);
    }
  });
});
