/** Tests version constraints and state encryption, using OpenTofu as the reference. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { compileFiles } from "../../src/compiler/testing/compile-files.ts";
import { SourceFile } from "../../src/diagnostics/source.ts";
import { openSite } from "../integration/cli/site.ts";
import { bundleProgram, type Program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
});

const versions = "0.12 1 1.0 1.11 1.11.0 1.12 1.12.0 1.12.6 v1.12.6 1.12.7 1.12.6.0 1.12.6.1 1.13 2".split(
  " ",
);
const constraints = [
  ...["", "=", "!=", ">", ">=", "<", "<=", "~>"].flatMap((operator) =>
    versions.map((version) => `${operator} ${version}`),
  ),
  ...[
    ">=1.6,<2",
    ">= 1.6, != 1.12.6",
    "1.12.6+build",
    ">= 1.6.0-beta1",
    "",
    ">= 1.6,",
    "^1.12",
    "1.x",
    "== 1.12.6",
  ],
];

const encryption = `
key_provider "pbkdf2" "key" {
  passphrase = "a passphrase for this test"
  iterations = 200000
}
method "aes_gcm" "method" { keys = key_provider.pbkdf2.key }
state {
  method   = method.aes_gcm.method
  enforced = true
}
plan {
  method   = method.aes_gcm.method
  enforced = true
}`;

describe.each(withTitles(findEngines().filter(({ name }) => name === "tofu")))("%s", (_, engine) => {
  test("rejects the same version constraints as the embedded engine", async () => {
    const { directory, remove } = await openSite();
    onTestFinished(remove);
    const text = constraints.map((one) => `terraform { required_version = "${one}" }\n`).join("");
    const rejectedBy = async (source: string): Promise<readonly number[]> => {
      writeFileSync(join(directory, "main.tofu"), source);
      const { stdout } = await program.spawn(engine.program, ["validate", "-json"], { cwd: directory });
      const { diagnostics } = JSON.parse(stdout) as { diagnostics: { range: { start: { line: number } } }[] };
      return diagnostics.map(({ range }) => range.start.line - 1);
    };
    // OpenTofu reports invalid constraints only if no other constraint is unsatisfied.
    const unsatisfied = await rejectedBy(text);
    const rest = text.split("\n").map((line, index) => (unsatisfied.includes(index) ? "" : line));
    const rejected = new Set([...unsatisfied, ...(await rejectedBy(rest.join("\n")))]);

    const { unsupportedBlocks } = compileFiles([new SourceFile("main.tofu", text)], {
      directory,
      kinds: new Map(),
    });
    const ours = unsupportedBlocks.map(
      ({ block }) => constraints[text.slice(0, block.start).split("\n").length - 1],
    );
    expect(ours).toEqual(constraints.filter((_, index) => rejected.has(index)));
  });

  test("with TF_ENCRYPTION, no file holds a clear-text state or plan", { timeout: 180_000 }, async () => {
    const site = await openSite();
    onTestFinished(site.remove);
    const temporary = join(site.directory, "tmp");
    mkdirSync(temporary);
    const secret = "state-HUSH-4711";
    // Temporary files exist only while the engine runs, so a wrapper searches them around each of its commands.
    const search = `grep -rlsF -D skip "$TF_VAR_secret" . >>leaks`;
    const wrapper = join(site.directory, "tofu");
    const script = `#!/bin/sh\n${search}\n'${engine.program}' "$@"\nstatus=$?\n${search}\nexit $status\n`;
    writeFileSync(wrapper, script, { mode: 0o755 });
    const env = {
      CONN3X_ENGINE: wrapper,
      TF_ENCRYPTION: encryption,
      TF_VAR_secret: secret,
      TMPDIR: temporary,
    };
    const conn3x = async (command: string, input = ""): Promise<string> => {
      const { status, stdout, stderr } = await program.run(command.split(" "), {
        cwd: site.directory,
        env,
        input,
      });
      expect(status, stderr).toBe(0);
      return stdout;
    };

    await conn3x("plan -out=saved");
    await conn3x("apply saved");
    const state = await conn3x("state pull");
    expect(state).toContain(secret);
    await conn3x("state push -force -", state);

    const read = (name: string): string => readFileSync(join(site.directory, name), "utf8");
    expect(read("leaks")).toBe("");
    for (const name of ["saved", "terraform.tfstate"])
      expect(JSON.parse(read(name))).toHaveProperty("encrypted_data");
    const records = readdirSync(join(site.directory, "terraform.tfstate.history"));
    expect(records.length).toBeGreaterThan(1);
    for (const name of records.filter((one) => one !== ".gitignore"))
      expect(JSON.parse(read(`terraform.tfstate.history/${name}`))).toHaveProperty("encrypted_data");
    expect(await conn3x("history")).toMatch(/ state push .*\n.* apply /);
    expect(readdirSync(temporary)).toEqual([]);

    // The wrapper does find the secret in a temporary file.
    writeFileSync(join(temporary, "control"), secret);
    await conn3x("plan");
    expect(read("leaks")).toContain("./tmp/control\n");
  });
});

test.each([
  ["TF_ENCRYPTION stops Terraform", encryption, ""],
  [
    "an encryption block in a .tofu file stops Terraform",
    "",
    `terraform {\nencryption {${encryption}\n}\n}\n`,
  ],
])("%s before it writes a clear-text state", async (_, variable, settings) => {
  const site = await openSite();
  onTestFinished(site.remove);
  writeFileSync(join(site.directory, "settings.tofu"), settings);
  const engine = join(site.directory, "terraform");
  writeFileSync(engine, '#!/bin/sh\necho "$1" >>"$0.calls"\necho Terraform v1.11.0\n', { mode: 0o755 });
  const env = { CONN3X_ENGINE: engine, TF_ENCRYPTION: variable };
  const { status, stderr } = await program.run(["apply", "-auto-approve"], { cwd: site.directory, env });
  expect([status, stderr]).toEqual([1, expect.stringContaining("Unsupported state encryption")]);
  expect(readFileSync(`${engine}.calls`, "utf8")).toBe("version\n");
});

test("an override file that Terraform does not read stops state push", async () => {
  const site = await openSite();
  onTestFinished(site.remove);
  writeFileSync(join(site.directory, "override.tofu"), `terraform {\nencryption {${encryption}\n}\n}\n`);
  const engine = join(site.directory, "terraform");
  writeFileSync(engine, "#!/bin/sh\necho Terraform v1.11.0\n", { mode: 0o755 });
  const input = JSON.stringify({ version: 4, serial: 1, lineage: "a", outputs: {}, resources: [] });
  const options = { cwd: site.directory, env: { CONN3X_ENGINE: engine }, input };
  const { status, stderr } = await program.run(["state", "push", "-"], options);
  expect([status, stderr]).toEqual([1, expect.stringContaining("Unsupported state encryption")]);
});
