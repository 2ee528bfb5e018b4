/** Tests plug-in programs that fail while a command is blocked in a call to them. */
import { hash } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { buildProgram } from "../../../scripts/bundle.mjs";
import { writePins } from "../../../src/plugins/program/lock-file.ts";
import { fakeProgram, isRunning, writeProgram } from "../../../src/plugins/program/testing/fake-program.ts";
import { fakeSend } from "../../../src/plugins/resource/testing/fake-kind.ts";
import { bundleProgram, type Program } from "../../support/program.ts";

const name = "conn3x-resource-word";
let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
});

/**
 * Creates a configuration with a plug-in and returns its directory. `onCheck` is the JavaScript that handles every call
 * except GetSchema.
 */
async function configure(onCheck: string): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-programs-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const text = fakeProgram(`
    require("fs").writeFileSync("${cwd}/started", JSON.stringify([process.pid, process.cwd()]));
    if (method === "GetSchema") return respond([${[...fakeSend()("/GetSchema", Buffer.alloc(0))]}]);
    ${onCheck}`);
  writeProgram(join(cwd, ".conn3x/plugins", name), text);
  const checksum = `sha256:${hash("sha256", text)}`;
  await writePins(cwd, { [name]: { version: "1.0.0", checksums: { any: checksum } } });
  writeFileSync(join(cwd, "conn3x.json"), JSON.stringify({ programs: { [name]: { timeout: 600 } } }));
  writeFileSync(
    join(cwd, "main.circuit.hcl"),
    'circuit "a" {\nhosts = { a = "127.0.0.1" }\nstep "a" {\nword { path = "/a" }\n}\n}\n',
  );
  return cwd;
}

/** Runs a command against the plug-in, and asserts that its process and working directory are gone afterwards. */
async function runWith(onCheck: string, command = "validate") {
  const cwd = await configure(onCheck);
  const outcome = await program.run([command], { cwd, env: { CONN3X_PLUGINS: "allow" } });
  expect(existsSync(join(cwd, "started")), outcome.stderr).toBe(true);
  const [pid, directory] = JSON.parse(readFileSync(join(cwd, "started"), "utf8"));
  await expect.poll(() => isRunning(pid) || existsSync(directory), { timeout: 30_000 }).toBe(false);
  return outcome;
}

test("does not block on a flood of log output, and stops the plug-in when the command exits", async () => {
  expect(await runWith('process.stderr.write("x".repeat(2e6), () => respond([]))')).toMatchObject({
    status: 0,
    stderr: "",
  });
});

test("reports a crash as an error of the plug-in", async () => {
  const { status, stderr } = await runWith("process.exit(3)");
  expect(status).toBe(1);
  expect(stderr.replace(/[\s│]+/g, " ")).toMatch(/conn3x-resource-word crashed.*status 3 during Check/);
});

test("stops the plug-in when the command is killed", async () => {
  expect(await runWith('process.kill(process.ppid, "SIGKILL")')).toMatchObject({ status: undefined });
});

test("^C interrupts a call to a plug-in that hangs", async () => {
  const { status } = await runWith(
    'const { ppid } = process; setInterval(() => process.kill(ppid, "SIGINT"), 1500)',
    "plan",
  );
  expect(status).not.toBe(0);
});

test("the API stops a plug-in after the last run that uses it, and verifies its checksum again for later runs", {
  timeout: 120_000,
}, async () => {
  const cwd = await configure("respond([])");
  await buildProgram("src/sdk/api/index.ts", join(cwd, "api.cjs"), "1.2.3");
  writeFileSync(join(cwd, "main.circuit.hcl"), 'output "a" { value = 1 }');
  const script = `
    import fs from "node:fs";
    import api from "./api.cjs";
    // A zombie counts as well.
    const exists = () => { try { return process.kill(JSON.parse(fs.readFileSync("started"))[0], 0); } catch { return false; } };
    const show = (when, { diagnostics }) => console.log(when, exists(), ...diagnostics.map(({ summary }) => summary));
    show("compiled", await api.compile());
    const run = await api.openPlan();
    show("overlapping", await api.compile());
    await run.close();
    show("closed", run);
    fs.appendFileSync(".conn3x/plugins/${name}", "//");
    show("edited", await api.openPlan());`;
  const options = { cwd, env: { CONN3X_PLUGINS: "allow" } };
  expect(await program.spawn(process.execPath, ["--input-type=module", "-e", script], options)).toEqual({
    status: 0,
    stdout: `compiled false\noverlapping true\nclosed false\nedited false Plug-in ${name} does not match conn3x.lock.json\n`,
    stderr: "",
  });
});
