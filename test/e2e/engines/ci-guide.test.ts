/** Runs the CI jobs of `docs/guides/opentofu.md` as written, each in a fresh clone. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeProviderRelease } from "../../../scripts/release/provider.mjs";
import { readRuntime } from "../../../scripts/release/runtime.mjs";
import { findEngines } from "../../engines/engine.ts";
import { createMirror, openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { run } from "../../support/lab/run.ts";

const root = join(import.meta.dirname, "../../..");
const page = readFileSync(join(root, "docs/guides/opentofu.md"), "utf8").split(
  "\n## Run OpenTofu in CI\n",
)[1]!;
const listBlocks = (language: string): string[] =>
  [...page.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, "gms"))].map(([, text]) => text!);

const renderRunnerConfiguration = (address: string): string => `terraform {
  required_providers {
    conn3x = { source = "registry.opentofu.org/conn3x/conn3x" }
  }
  encryption {
    key_provider "pbkdf2" "key" { passphrase = "only for this one test" }
    method "aes_gcm" "plan" { keys = key_provider.pbkdf2.key }
    plan { method = method.aes_gcm.plan }
  }
}
resource "conn3x_file" "note" {
  ssh    = { address = "${address}" }
  path   = "/home/deploy/note"
  source = "\${path.module}/note"
}
`;

describeLab("the CI jobs of docs/guides/opentofu.md", () => {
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
    const [prepare, start, pullRequest, plan, apply, rollout, drift, ...untested] = listBlocks("sh");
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
    expect(await job(rollout!)).toEqual(endsWith(0, "Apply complete"));
    expect(await host.must("cat /etc/motd")).toBe("This host is managed by Conn3x.\n");
    await host.must("rm /home/deploy/.ssh/authorized_keys");
    expect(await job(drift!)).toEqual(endsWith(1, "Host refused the login"));
  });

  test.for(findEngines().filter((engine) => engine.name === "tofu"))(
    "the provider's zip applies an encrypted plan on another runner without Node.js",
    { timeout: 400_000 },
    async (engine) => {
      const [, host] = lab.hosts;
      const home = mkdtempSync(join(tmpdir(), "conn3x-ci-guide-"));
      onTestFinished(() => rmSync(home, { recursive: true, force: true }));
      const mirror = join(home, "mirror");
      writeProviderRelease({
        directory: join(mirror, "registry.opentofu.org/conn3x/conn3x"),
        version: "1.2.3",
        program: join(root, "dist/provider/terraform-provider-conn3x"),
        thirdPartyLicences: "",
        sbom: "{}",
        runtimes: [readRuntime()],
      });
      const program = (await run(["sh", "-c", 'command -v "$0"', engine.program])).stdout.trim();
      const plan = join(home, "tfplan");
      const runJob = async (...args: readonly string[]) => {
        const empty = mkdtempSync(join(home, "runner-home-"));
        const workspace = openWorkspace({
          engine: { ...engine, program },
          provider: { mirror },
          files: {
            "main.tf": listBlocks("hcl")[1] + renderRunnerConfiguration(host.address),
            known_hosts: readFileSync(lab.lab.knownHostsFile, "utf8"),
            note: "from a runner",
          },
          environment: {
            HOME: empty,
            PATH: empty,
            SSH_AUTH_SOCK: undefined,
            TF_VAR_ssh_key: readFileSync(lab.lab.keyFile, "utf8"),
          },
        });
        const results = [await workspace.run(["init"]), await workspace.run(args)];
        workspace.remove();
        for (const { status, stderr } of results) expect(status, stderr).toBe(0);
      };
      await runJob("plan", `-out=${plan}`);
      expect(JSON.parse(readFileSync(plan, "utf8"))).toHaveProperty("encrypted_data");
      await runJob("apply", plan);
      expect(await host.must("cat /home/deploy/note")).toBe("from a runner");
    },
  );
});
