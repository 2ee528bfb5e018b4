/** Limits the code that a command compiles, which determines how fast it starts. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";

const cwd = mkdtempSync(join(tmpdir(), "conn3x-loaded-code-"));
afterAll(() => rmSync(cwd, { recursive: true }));

/** Records the source code that V8 compiles, whether it comes from the pack or from a file. */
const recorder = `
const [fs, vm, Module] = ["node:fs", "node:vm", "node:module"].map((name) => require(name));
const loaded = [];
vm.Script = class extends vm.Script {
  constructor(source, options) {
    super(source, options);
    loaded.push({ name: options.filename, bytes: source.length, isCached: this.cachedDataRejected === false });
  }
};
const compile = Module.prototype._compile;
Module.prototype._compile = function (source, name, ...rest) {
  loaded.push({ name, bytes: source.length });
  return compile.call(this, source, name, ...rest);
};
process.on("exit", () => fs.writeFileSync("loaded.json", JSON.stringify(loaded)));`;

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
  writeFileSync(join(cwd, "recorder.cjs"), recorder);
  writeFileSync(
    join(cwd, "main.circuit.hcl"),
    `circuit "web" {
      hosts = { web1 = { address = "here", exec_command = ["env"] } }
      step "page" {\nfile {\npath = "${cwd}/index.html"\ncontent = "x"\n}\n}
    }\n`,
  );
});

async function listLoaded(
  command: string,
  file = program.file,
): Promise<readonly { name: string; bytes: number; isCached?: boolean }[]> {
  const args = ["--require=./recorder.cjs", file, ...command.split(" ")];
  const { status, stderr } = await program.spawn(process.execPath, args, { cwd });
  expect(status, stderr).toBe(0);
  return JSON.parse(readFileSync(join(cwd, "loaded.json"), "utf8"));
}

const commands = ["help", "completion bash", "validate", "plan"];

test("each command compiles the recorded kilobytes, rounded up to 50", async () => {
  const sizes: Record<string, number> = {};
  for (const command of commands) {
    const bytes = (await listLoaded(command)).reduce((sum, module) => sum + module.bytes, 0);
    sizes[command] = Math.ceil(bytes / 50_000) * 50;
  }
  expect(sizes).toMatchInlineSnapshot(`
    {
      "completion bash": 250,
      "help": 250,
      "plan": 3000,
      "validate": 1700,
    }
  `);
});

test.each(commands)("%s compiles no kind that the configuration lacks", async (command) => {
  const loaded = await listLoaded(command);
  expect(
    loaded.filter(({ name }) => /^src\/resources\/(?:software|databases|containers)\//.test(name)),
  ).toEqual([]);
  expect(loaded.map(({ name }) => name)).not.toContain("package:valibot");
});

test("the recorder reports kinds and packages by the names that the test above expects", async () => {
  const names = (await listLoaded("plan")).map(({ name }) => name);
  expect(names).toContainEqual(expect.stringMatching(/^src\/resources\/files\//));
  expect(names).toContainEqual(expect.stringMatching(/^package:/));
});

test("the SSH client loads neither HTTP nor TLS", async () => {
  const commands = JSON.stringify(join(dirname(program.file), "conn3x-commands.cjs"));
  const script = `require(${commands}).load("npm:ssh2"); console.log(process.moduleLoadList.join("\\n"))`;
  const { stdout } = await program.spawn(process.execPath, ["--eval", script], { cwd });
  expect(stdout).toMatch(/^NativeModule net$/m);
  expect(stdout).not.toMatch(/^NativeModule (?:https?|tls)$/m);
});

test("an installation that only plans gets a code cache, which remains valid in a copy and recovers from damage", async () => {
  // Other tests use the same program, and its cache.
  const copy = join(cwd, "installation");
  cpSync(dirname(program.file), copy, { recursive: true, filter: (path) => !path.includes(".cache") });
  const countUncached = async (directory = copy) =>
    (await listLoaded("plan", join(directory, "conn3x.cjs"))).filter(({ isCached }) => isCached === false)
      .length;
  expect(await countUncached()).toBeGreaterThan(100);
  expect(await countUncached()).toBe(0);
  cpSync(copy, `${copy}-restored`, { recursive: true });
  expect(await countUncached(`${copy}-restored`)).toBe(0);
  const file = join(copy, "conn3x-modules.pack.cache");
  const bytes = readFileSync(file);
  // The index and the end of the file stay intact, so that the cache is still opened.
  for (let at = bytes.indexOf("\n") + 500; at < bytes.length - 500; at += 5000) bytes[at]! ^= 0xff;
  writeFileSync(file, bytes);
  expect(await countUncached()).toBeGreaterThan(100);
  expect(await countUncached()).toBe(0);
});

test("loads the character tables from their separate bundle", async () => {
  const directory = mkdtempSync(join(cwd, "charsets-"));
  writeFileSync(
    join(directory, "main.circuit.hcl"),
    'output "a" { value = textencodebase64("日本", "Shift_JIS") }',
  );
  const { stdout } = await program.spawn(process.execPath, [program.file, "plan"], { cwd: directory });
  expect(stdout).toContain('"k/qWew=="');
});
