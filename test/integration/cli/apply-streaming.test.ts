/** Tests `-stream` and the recorded durations. Files on the host determine the order of events. */
import { existsSync, writeFileSync } from "node:fs";
import { afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { bundleProgram, type Program, type RunOptions } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

vi.setConfig({ testTimeout: 90_000 });

let program: Program;
let site: Site;

beforeAll(async () => {
  program = await bundleProgram();
});
beforeEach(async () => {
  site = await openSite();
});
afterEach(() => site.remove());

const conn3x = (args: readonly string[], options: RunOptions = {}) =>
  program.run(args, { cwd: site.directory, ...options });

const command = (name: string, script: string, more = ""): string =>
  `step "${name}" {\ncommand {\nrun = ${JSON.stringify(script)}\n${more}\n}\n}\n`;

/** Writes a configuration with the site's host, and with a secret of several lines. */
function writeSteps(steps: string, block = "circuit"): void {
  const login = site.circuit.slice(
    site.circuit.indexOf("  hosts = {"),
    site.circuit.indexOf('  step "site"'),
  );
  const variable = 'variable "key" {\ndefault = "Zq7-first\\nxy\\nlast-Kw9"\nsensitive = true\n}\n';
  site.write(`${variable}${block} "web" {\n${login}${steps}}\n`);
}

const listStreamed = (stdout: string): readonly string[] => stdout.match(/^\S.* on web1 \| .*/gm) ?? [];

test.each([
  ["circuit", ["apply"]],
  ["procedure", ["procedure", "web"]],
])("streams masked and escaped lines while the step of a %s runs", async (block, args) => {
  writeFileSync(site.path("key"), "Zq7-first\nxy\nlast-Kw9");
  const wait = `until [ -e ${site.path("go")} ]; do sleep 0.1; done`;
  const start = `echo one; head -c 11 ${site.path("key")}`;
  const rest = `tail -c +12 ${site.path("key")}; printf '\\n\\033[2J##[error]x\\n'; printf end >&2`;
  const own = command("own", 'echo "is $KEY"', 'secret_environment = { KEY = "s3cr" }');
  const hidden = command("hidden", `echo '\${var.key}' | rev`);
  writeSteps(command("work", `${start}; ${wait}; ${rest}`) + own + hidden, block);
  const { status, stdout, stderr } = await conn3x([...args, "-auto-approve", "-stream"], {
    watch: (text) => void (text.includes("| one\n") && writeFileSync(site.path("go"), "")),
  });
  expect([status, stderr]).toEqual([0, ""]);
  expect(listStreamed(stdout)).toEqual([
    "web / work on web1 | one",
    "web / work on web1 | (sensitive value)",
    "web / work on web1 | ␛[2J##\\[error]x",
    "web / work on web1 | end",
    "web / own on web1 | is (sensitive value)",
    "web / hidden on web1 | (hidden, because the output may contain a secret)",
  ]);
});

test("shows only the last segment of a redrawn line, and keeps it masked", async () => {
  const script = `printf '5%%\\r50%%\\rdone\\r\\r\\n1%%\\r   \\ris %s\\r  \\r\\n' "$KEY"`;
  writeSteps(command("work", script, 'secret_environment = { KEY = "s3cr" }'));
  expect(listStreamed((await conn3x(["apply", "-auto-approve", "-stream"])).stdout)).toEqual([
    "web / work on web1 | done",
    "web / work on web1 | is (sensitive value)",
  ]);
});

test("streams nothing of a sensitive command, and nothing without the option", async () => {
  writeSteps(command("private", "echo text", "sensitive = true"));
  expect(listStreamed((await conn3x(["apply", "-auto-approve", "-stream"])).stdout)).toEqual([]);
  writeSteps(command("public", "echo text"));
  expect(listStreamed((await conn3x(["apply", "-auto-approve"])).stdout)).toEqual([]);
});

test("prints one JSON line for each line of output", async () => {
  writeSteps(command("count", "seq 3000"));
  const { stdout } = await conn3x(["apply", "-auto-approve", "-stream", "-json"]);
  const events = stdout.split("\n").flatMap((line) => (line === "" ? [] : JSON.parse(line)));
  const lines = events.filter(({ type }) => type === "apply_output").map(({ hook }) => hook.output);
  expect(lines).toEqual(Array.from({ length: 3000 }, (_, i) => `${i + 1}`));
});

test("refuses -stream with shards before it changes a host", async () => {
  writeSteps(command("work", `touch ${site.path("changed")}`));
  const address = `${site.host.address}:${site.host.port}`;
  const backend = `terraform {\nbackend "pg" {\nconn_str = "postgres://${address}/unused"\n}\n}\n`;
  writeFileSync(
    `${site.directory}/fleet.circuit.hcl`,
    `${backend}fleet {\ntemporal {\naddress = "${address}"\n}\n}\n`,
  );
  const { status, stderr } = await conn3x(["apply", "-auto-approve", "-stream"]);
  expect([status, stderr]).toEqual([1, expect.stringContaining("The -stream option requires the embedded")]);
  expect(existsSync(site.path("changed"))).toBe(false);
});

test("records the duration of each step that has ended", async () => {
  writeSteps(command("works", "true") + command("fails", "false") + command("later", "true"));
  await conn3x(["apply", "-auto-approve"]);
  const { changes } = JSON.parse((await conn3x(["history", "show", "latest", "-json"])).stdout);
  const types = changes.map((one: { step: string; duration_ms?: number }) => [
    one.step,
    typeof one.duration_ms,
  ]);
  expect(Object.fromEntries(types)).toEqual({
    "web/works": "number",
    "web/fails": "number",
    "web/later": "undefined",
  });
  expect((await conn3x(["history", "show", "latest"])).stdout).toMatch(/^web\/works .* succeeded +[\d.]+s /m);
});
