/** Runs the jobs of `docs/guides/opentofu-in-ci.md` as written, each in a fresh clone. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { createMirror } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { run } from "../../support/lab/run.ts";

const root = join(import.meta.dirname, "../../..");
const page = readFileSync(join(root, "docs/guides/opentofu-in-ci.md"), "utf8");
const listBlocks = (language: string): string[] =>
  [...page.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, "gms"))].map(([, text]) => text!);

describeLab("docs/guides/opentofu-in-ci.md", () => {
  const lab = labHosts(2);

  test.for(findEngines())("works as written with $name", { timeout: 300_000 }, async (engine) => {
    const [host] = lab.hosts;
    await Promise.all(lab.hosts.map((one) => one.reset()));
    const home = mkdtempSync(join(tmpdir(), "conn3x-ci-guide-"));
    onTestFinished(() => rmSync(home, { recursive: true, force: true }));
    const write = (path: string, text: string) => writeFileSync(join(home, path), text, { mode: 0o700 });
    for (const directory of ["bin", "repository"]) mkdirSync(join(home, directory));
    write("bin/conn3x", `#!/bin/sh\nexec "${process.execPath}" "${root}/dist/conn3x.cjs" "$@"\n`);
    if (engine.program.includes("/")) symlinkSync(engine.program, join(home, "bin", engine.name));
    const mirror = createMirror(join(home, "mirror"), join(root, "dist/provider/terraform-provider-conn3x"));
    write("engine.tfrc", `provider_installation {\n  filesystem_mirror {\n    path = "${mirror}"\n  }\n}\n`);
    write(".gitconfig", "[user]\nname = Test\nemail = test@example.com\n");
    write("repository/main.circuit.hcl", listBlocks("hcl")[0]!);
    write("repository/.gitignore", "*_override.tf");
    write("repository/backend.tf", `terraform {\n  backend "local" {\n    path = "${home}/state"\n  }\n}\n`);
    write(
      "repository/terraform.tfvars",
      `hosts = {\n${lab.hosts.map((one) => `${one.name} = { address = "${one.address}", host_key = "${one.hostKey}" }\n`).join("")}}\n`,
    );
    const shell = async (script: string) => {
      const { status, stdout, stderr } = await run([
        "env",
        ...["-u", "SSH_AUTH_SOCK", `HOME=${home}`, `TF_CLI_CONFIG_FILE=${home}/engine.tfrc`],
        ...[`PATH=${join(home, "bin")}${delimiter}${process.env.PATH}`, "CHECKPOINT_DISABLE=1"],
        ...[
          "bash",
          "-ec",
          `export SSH_KEY=$(cat "${lab.lab.keyFile}")\n${script.replace(/\btofu\b/g, engine.name)}`,
        ],
      ]);
      return { status, output: stdout + stderr };
    };
    const [prepare, start, pullRequest, plan, apply, drift, ...untested] = listBlocks("sh");
    expect(untested).toEqual([]);
    const job = (script: string) =>
      shell(`cd "$(mktemp -d -p ~)"; git clone -q ~/repository .\n${start}${script}`);
    const endsWith = (status: number, text: string) => ({ status, output: expect.stringContaining(text) });

    expect(await shell(`cd ~/repository; git init -q; git add .\n${prepare}`)).toEqual(
      endsWith(0, "Manage the message of the day"),
    );
    expect(await job(`${pullRequest}cat plan.txt`)).toEqual(endsWith(0, "2 to add"));
    expect(await job(`${plan}mv tfplan ~`)).toEqual(endsWith(0, "2 to add"));
    expect(await job(`mv ~/tfplan .\n${apply}`)).toEqual(endsWith(0, "2 added"));
    expect(await host.must("cat /etc/motd")).toBe("This host is managed by Conn3x.\n");
    expect(await job(drift!)).toEqual(endsWith(0, "No changes"));
    await host.must("echo edited >/etc/motd");
    expect(await job(drift!)).toEqual(endsWith(2, "1 to change"));
    await host.must("rm /home/deploy/.ssh/authorized_keys");
    expect(await job(drift!)).toEqual(endsWith(1, "Host refused the login"));
  });
});
