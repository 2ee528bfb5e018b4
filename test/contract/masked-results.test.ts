/** Tests that results never hold a secret of the run in clear text, and that a masked result never becomes a value. */
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { afterEach, beforeEach, expect, test } from "vitest";
import { clearSecretRegistry } from "../../src/values/secrets/secret-registry.ts";
import { createEmbeddedFixture, type EmbeddedFixture, formatDiagnosticEvents } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
let root: string;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
  root = embedded.host.root;
  // A file below a closed directory is private.
  chmodSync(root, 0o755);
});
afterEach(() => embedded.remove());

const secret = "t0ps3cret";
const before = `variable "pw" {\ndefault = "${secret}"\nephemeral = true\n}
variable "key" {\ndefault = "an0ther-key"\nsensitive = true\n}\n`;
const step = (name: string, kind: string, settings: string) =>
  `step "${name}" {\n${kind} {\n${settings.replaceAll("ROOT", root)}\n}\n}\n`;
const writeSecret = (value = '"P=${var.pw}"') =>
  step("env", "file", `path = "ROOT/env"\nmode = "0644"\nsecret_content = ${value}`);
const copy = (value: string) => step("copy", "file", `path = "ROOT/copy"\nmode = "0600"\ncontent = ${value}`);
const readCopy = () => readFileSync(`${root}/copy`, "utf8");
const readState = () => readFileSync(embedded.statePath, "utf8");

/** Applies a circuit as a new process would, and returns the errors of the plan or the apply. */
function apply(circuit: string, more = ""): Promise<string> {
  clearSecretRegistry();
  return embedded.apply(circuit, { before: before + more }).then(
    ({ failed, diagnostics }) =>
      failed.length + diagnostics.length === 0
        ? ""
        : `failed: ${formatDiagnosticEvents(embedded.events)}${diagnostics.map(({ detail }) => detail)}`,
    (error: Error) => error.message,
  );
}

test.each([
  ["command", 'run = "set -x; . ROOT/env"', "stderr"],
  ["command", 'run = "base64 ROOT/env"', "stdout"],
  ["query", 'run = "cat ROOT/env"', "stdout"],
  ["read_file", 'path = "ROOT/env"\nsensitive = false', "content"],
  ["read_file", 'path = "ROOT/env"\nsensitive = false', "content_base64"],
  ["custom_facts", 'read = ". ROOT/env; printf \'{\\"p\\": \\"%s\\"}\' $P"', "facts.p"],
])("masks a secret in %s { %s }, and fails only if %s is used", async (kind, settings, result) => {
  expect(await apply(writeSecret())).toBe("");
  const circuit = writeSecret() + step("print", kind, settings);
  expect(await apply(circuit)).toBe("");
  expect(await apply(circuit + copy(`step.print.${result}`))).toContain("sensitive = true");
  for (const form of [secret, btoa(`P=${secret}`)]) expect(readState()).not.toContain(form);
  expect(existsSync(`${root}/copy`)).toBe(false);
});

test("masks a write-only value that is not marked as sensitive", async () => {
  const circuit = writeSecret('"unmarked-value"') + step("print", "command", 'run = "cat ROOT/env"');
  expect(await apply(circuit)).toBe("");
  expect(readState()).not.toContain("unmarked-value");
});

test("masks a secret in the drift of a custom step", async () => {
  const custom = 'name = "n"\nread = "cat ROOT/value"\nwant = "a"\nupdate = "cat >ROOT/value"';
  expect(await apply(step("value", "custom", custom))).toBe("");
  writeFileSync(`${root}/value`, `is ${secret}`);
  const plan = await embedded.plan(step("value", "custom", custom), { before });
  expect(plan.changes[0]!.decision.drift.map(({ after }) => after?.data)).toEqual(["is (secret)"]);
});

const printPath = 'run = "printf /var/lib/postgresql/15/main"\nsecret_environment = { PGUSER = "postgres" }';

test.each([
  ["command", "sensitive = true\nstore_sensitive_stdout = true"],
  ["query", "sensitive = true"],
])("passes on the masked output of a %s once the advice is followed", async (kind, advice) => {
  const error = await apply(step("path", kind, printPath) + copy("step.path.stdout"));
  for (const setting of advice.split("\n")) expect(error).toContain(setting);
  expect(existsSync(`${root}/copy`)).toBe(false);
  expect(
    await apply(step("path", kind, `${printPath}\n${advice}`) + copy("step.path.sensitive_stdout")),
  ).toBe("");
  expect(readCopy()).toBe("/var/lib/postgresql/15/main");
});

test.each([
  ['lookup(step.path, "stdout")', ""],
  ['local.all["h1"].stdout', "locals {\nall = conn3x_command.web__path\n}\n"],
])("fails if masked output is used through %s", async (value, locals) => {
  expect(await apply(step("path", "command", printPath) + copy(value), locals)).toContain("sensitive = true");
});

test("uses the output of a command with a sensitive setting, also when it runs again", async () => {
  const print = (trigger: number) =>
    step(
      "print",
      "command",
      `run = "echo >>ROOT/runs; echo release 1.2.3 # \${var.key}"\ntriggers = { run = ${trigger} }`,
    ) +
    step("same", "query", 'run = "echo release 1.2.3"') +
    step("pass", "command", 'run = "cat"\nstdin = step.same.stdout') +
    copy('"${trimspace(step.print.stdout)}, ${step.same.stdout}"');
  for (const trigger of [1, 1, 2]) expect(await apply(print(trigger))).toBe("");
  expect(readCopy()).toBe("release 1.2.3, release 1.2.3\n");
  expect(readFileSync(`${root}/runs`, "utf8")).toBe("\n\n");
});

test.each([
  ["a private file", 0o755, 0o600],
  ["a readable file in a closed directory", 0o700, 0o644],
])("reads %s only if sensitive is set", async (_, directoryMode, fileMode) => {
  mkdirSync(`${root}/directory`, directoryMode);
  writeFileSync(`${root}/directory/file`, "private text", { mode: fileMode });
  const read = (more: string, result: string) =>
    step("read", "read_file", `path = "ROOT/directory/file"\n${more}`) + copy(`step.read.${result}`);
  expect(await apply(read("", "content"))).toContain('set "sensitive = true"');
  expect(existsSync(embedded.statePath)).toBe(false);
  expect(await apply(read("sensitive = true", "sensitive_content"))).toBe("");
  expect(await apply(read("sensitive = false", "content"))).toBe("");
  expect(readCopy()).toBe("private text");
  expect(await apply(read("", "content"))).toContain('set "sensitive = true"');
});

test("reads a world-readable file that mentions the placeholder", async () => {
  writeFileSync(`${root}/public`, "a (secret) word", { mode: 0o644 });
  expect(await apply(step("read", "read_file", 'path = "ROOT/public"') + copy("step.read.content"))).toBe("");
  expect(readCopy()).toBe("a (secret) word");
});

test("fails if the state already holds masked output, without running the command again", async () => {
  const print = step("print", "command", 'run = "echo >>ROOT/runs; echo stored | tr a-z A-Z"');
  expect(await apply(print)).toBe("");
  writeFileSync(embedded.statePath, readState().replace("STORED", "/var/lib/(secret)ql"));
  expect(await apply(print)).toBe("");
  expect(await apply(print + copy("step.print.stdout"))).toContain("sensitive = true");
  expect(readFileSync(`${root}/runs`, "utf8")).toBe("\n");
});

test("applies the same rules to data sources", async () => {
  const data = (type: string, settings: string) =>
    `data "conn3x_${type}" "it" {\n${settings}\nssh = { address = "a", transport = "local" }\n}\n`;
  writeFileSync(`${root}/private`, secret, { mode: 0o600 });
  const file = (more: string) => data("file", `path = "${root}/private"\n${more}`);
  const command = data("command", `run = "cat ${root}/private"`);
  expect(await apply(copy("data.conn3x_file.it.content"), file(""))).toContain('"sensitive = false"');
  expect(await apply(copy("data.conn3x_file.it.content"), file("sensitive = false"))).toContain("masked");
  expect(await apply(copy("data.conn3x_command.it.stdout"), command)).toContain("sensitive = true");
  expect(await apply(copy("data.conn3x_command.it.exit_code"), command)).toBe("");
  expect(readState()).not.toContain(secret);
  expect(await apply(copy("data.conn3x_file.it.sensitive_content"), file("sensitive = true"))).toBe("");
  expect(readCopy()).toBe(secret);
});
