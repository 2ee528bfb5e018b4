/**
 * Compares the table of settings in docs/reference/embedded-engine.md with OpenTofu's variables, with our source and with the program's behaviour.
 */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { openPlan } from "../../../src/sdk/api/index.ts";
import { listFilesBelow } from "../../support/list-files.ts";
import { bundleProgram, type Program } from "../../support/program.ts";

const root = join(import.meta.dirname, "../../..");
const read = (path: string): string => readFileSync(join(root, path), "utf8");

const table = [
  ...read("docs/reference/embedded-engine.md")
    .split("\n## Settings and environment variables\n")[1]!
    .matchAll(/^\| (`.*?) \| (\w+) \|/gm),
].flatMap(([, names, status]) =>
  names!.split(", ").map((name) => ({ name: name.replaceAll("`", ""), status })),
);
const documentedStatus = (variable: string): string | undefined =>
  table.find(({ name }) => new RegExp(`^${name.replace("*", ".*")}$`).test(variable))?.status;
const opentofuVariables = read("test/fixtures/opentofu-variables.txt").match(/^\w+$/gm)!;

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
});

function createProject(files: Readonly<Record<string, string>>) {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-settings-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  };
  for (const [name, text] of Object.entries(files)) write(name, text);
  return {
    cwd,
    write,
    run: (command: string, env: Record<string, string> = {}) => program.run(command.split(" "), { cwd, env }),
    contents: () => listFilesBelow(cwd).map((name) => [name, readFileSync(join(cwd, name), "latin1")]),
  };
}

const main = 'output "a" {\n  value = 1\n}\n';
const settings = (text: string): string => `terraform {\n  ${text}\n}\n`;

describe("the documented table", () => {
  test("lists every variable of OpenTofu", () => {
    expect(opentofuVariables.filter((name) => documentedStatus(name) === undefined)).toEqual([]);
  });

  test("marks exactly the variables that the embedded engine reads as honoured or refused", () => {
    const source = readdirSync(join(root, "src"), { recursive: true, encoding: "utf8" })
      .filter(
        (path) =>
          /^(sdk\/api|cli|engine(?!\/external))\/.*\.ts$/.test(path) && !/\.test\.ts$|\/testing\//.test(path),
      )
      // The explanations of errors mention variables in their examples but read none.
      .filter((path) => !path.startsWith("cli/explain/topics/"))
      .map((path) => read(`src/${path}`))
      .join("\n");
    const used = new Set(source.match(/\b(?:TF|TOFU|OPENTOFU)_[A-Z_]+/g));
    const mismatched = [...new Set([...opentofuVariables, ...used])].filter(
      (name) => used.has(name) === ["ignored", undefined].includes(documentedStatus(name)),
    );
    expect(mismatched).toEqual([]);
  });

  test("ignored variables do not affect an apply, and refused ones stop it", async () => {
    const { run } = createProject({ "main.tf": main });
    const withStatus = (status: string) =>
      opentofuVariables.filter((name) => documentedStatus(name) === status);
    expect(withStatus("refused")).not.toEqual([]);
    expect(withStatus("ignored")).not.toEqual([]);
    for (const name of withStatus("refused")) {
      const { status, stderr } = await run("apply -auto-approve", { [name]: "-x" });
      expect([status, stderr]).toEqual([1, expect.stringContaining(name)]);
    }
    const ignored = Object.fromEntries(withStatus("ignored").map((name) => [name, "-x"]));
    expect(await run("apply -auto-approve", ignored)).toMatchObject({ status: 0, stderr: "" });
  });

  /** Every member of OpenTofu's `terraformBlockSchema`. An honoured setting has a value that must fail. */
  test.each([
    'required_version = ">= 99"',
    'backend "gcs" {}',
    "required_providers {\n conn3x = { source = 1 }\n}",
    "encryption {\n state { enforced = true }\n}",
    "cloud {}",
    'provider_meta "conn3x" {}',
    "experiments = []",
    "language = TF2021",
  ])("describes %j", async (setting) => {
    const status = documentedStatus(setting.split(" ")[0]!);
    expect(status).toBeDefined();
    const outcome = await createProject({ "main.tf": main + settings(setting) }).run("plan");
    expect(outcome.status, outcome.stderr).toBe(status === "ignored" ? 0 : 1);
  });

  test("the version constraint of the provider has no effect", async () => {
    const pinned = settings(
      'required_providers {\n conn3x = { source = "conn3x/conn3x", version = ">= 99" }\n}',
    );
    const outcome = await createProject({ "main.tf": main + pinned }).run("plan");
    expect(outcome.status, outcome.stderr).toBe(0);
  });
});

describe("state encryption without a method", () => {
  const encryption =
    'key_provider "pbkdf2" "k" { passphrase = "HUSH-HUSH-HUSH-HUSH" }\nstate { enforced = true }';
  const writing = ["apply -auto-approve", "state push -force copy", "state push -force -state=new copy"];
  const others = [
    "init -migrate-state",
    "plan -out=other",
    "apply saved",
    "show saved",
    "destroy -auto-approve",
    "apply -refresh-only -auto-approve",
    "drift",
    "import conn3x_file.a /a",
    "state mv conn3x_file.a conn3x_file.b",
    "state rm conn3x_file.a",
    "state pull",
    "output",
    "console",
    "force-unlock -force 1",
  ];

  async function expectRefusal(commands: readonly string[], source: "variable" | "block"): Promise<void> {
    const { cwd, run, write, contents } = createProject({ "main.tf": main });
    await run("apply -auto-approve");
    await run("plan -out=saved");
    write("copy", readFileSync(join(cwd, "terraform.tfstate"), "utf8"));
    write(
      "a.tf",
      'resource "conn3x_file" "a" {\n path = "/a"\n content = ""\n ssh = { address = "127.0.0.1" }\n}',
    );
    if (source === "block") write("encryption.tf", settings(`encryption {\n${encryption}\n}`));
    const before = contents();
    for (const command of commands) {
      const { status, stdout, stderr } = await run(
        command,
        source === "block" ? {} : { TF_ENCRYPTION: encryption },
      );
      expect([command, status, stderr]).toEqual([command, 1, expect.stringMatching(/encryption/)]);
      expect(stdout + stderr).not.toContain("HUSH");
      expect(contents(), command).toEqual(before);
    }
  }

  test("TF_ENCRYPTION stops every command that uses a state, before anything is written", () =>
    expectRefusal([...writing, ...others], "variable"));

  test("an encryption block also stops the commands that do not evaluate the configuration", () =>
    expectRefusal(writing, "block"));

  test("an encryption block in an override file stops state push", async () => {
    const { run, write, contents } = createProject({ "main.tf": main });
    await run("apply -auto-approve -state=copy");
    write("override.tf", settings(`encryption {\n${encryption}\n}`));
    const before = contents();
    expect((await run("state push copy")).stderr).toContain("Invalid encryption settings");
    expect(contents()).toEqual(before);
  });

  test("an encrypted state is not overwritten when the key is missing from the environment", async () => {
    const { run, write, contents } = createProject({ "main.tf": main });
    await run("apply -auto-approve -state=copy");
    write(
      "terraform.tfstate",
      '{"serial":1,"lineage":"x","meta":{},"encrypted_data":"YQ==","encryption_version":"v0"}',
    );
    const before = contents();
    for (const command of writing.slice(0, 2))
      expect(await run(command), command).toMatchObject({
        status: 1,
        stderr: expect.stringContaining("State file is encrypted"),
      });
    expect(contents()).toEqual(before);
  });

  test("TF_ENCRYPTION stops the API", async () => {
    const { cwd, contents } = createProject({ "main.tf": main });
    const previous = process.cwd();
    process.chdir(cwd);
    vi.stubEnv("TF_ENCRYPTION", encryption);
    try {
      const { plan, diagnostics, close } = await openPlan();
      await close();
      expect([plan, diagnostics.map(({ summary }) => summary)]).toEqual([
        undefined,
        ["Invalid encryption settings"],
      ]);
      expect(contents()).toHaveLength(1);
    } finally {
      process.chdir(previous);
      vi.unstubAllEnvs();
    }
  });
});

test("required_version is checked in child modules, and by state commands in the root module", async () => {
  const constraint = settings('required_version = "< 1.0"');
  const { run, write } = createProject({
    "main.tf": 'module "m" {\n  source = "./m"\n}\n',
    "m/main.tf": constraint,
  });
  const refused = { status: 1, stderr: expect.stringContaining("required_version") };
  expect(await run("plan")).toMatchObject(refused);
  write("main.tf", constraint);
  expect(await run("state list")).toMatchObject(refused);
});

test("TF_CLI_ARGS may hold options that do not affect the result, and is checked for each command", async () => {
  const { run } = createProject({ "main.tf": main });
  const env = { TF_CLI_ARGS: "-no-color -input=false", TF_CLI_ARGS_apply: "-var 'token=HUSH'" };
  expect((await run("plan", env)).status).toBe(0);
  const { status, stderr } = await run("apply -auto-approve", env);
  expect([status, stderr]).toEqual([1, expect.stringContaining("TF_CLI_ARGS_apply contains -var")]);
  expect(stderr).not.toContain("HUSH");
});
