/**
 * Tests the exit codes that docs/reference/lifecycle.md guarantees. Each command runs with an unreadable host in three ways:
 * together with a healthy host, alone, and excluded by `-limit`.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { bundleReusedProgram, type Program } from "../../support/program.ts";
import { type FailingHostsSite, openFailingHostsSite } from "./failing-hosts.ts";

let program: Program;
let site: FailingHostsSite;
beforeAll(async () => {
  [program, site] = await Promise.all([bundleReusedProgram(), openFailingHostsSite()]);
  expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0 });
});
afterAll(async () => {
  await site?.remove();
});

const conn3x = (...args: readonly string[]) => program.run(args, { cwd: site.directory });

type Row = readonly [command: readonly string[], beside: number, alone: number, leftOut: number];

/**
 * The hosts have no drift, but the edited login settings count as a change because an apply records them in the state.
 */
const rows: readonly Row[] = [
  [["plan"], 0, 0, 0],
  [["plan", "-detailed-exitcode"], 2, 2, 0],
  [["drift"], 3, 3, 0],
  [["apply", "-auto-approve"], 1, 1, 0],
  [["run", "--", "true"], 1, 1, 0],
  [["plan", "-detailed-exitcode", "-var=text=after"], 2, 2, 2],
];

/** These hosts refuse the login, deny privilege escalation and present a different host key, respectively. */
describe.each(["otherkey", "nobody", "changed"])("a host that cannot be read: %s", (name) => {
  test.each(rows)(
    "%j exits with %i together with a healthy host, %i alone and %i when excluded",
    { timeout: 60_000 },
    async (...row) => {
      const [command, ...expected] = row;
      const at = command.indexOf("--");
      const options = at === -1 ? command : command.slice(0, at);
      const rest = at === -1 ? [] : command.slice(at);
      const limits = [`-limit=a1,${name}`, `-limit=${name}`, `-limit=a1,${name},!${name}`];
      // The runs are concurrent, so commands that lock the state must wait for the lock.
      const lockOptions = /^(?:apply|plan)$/.test(command[0]!) ? ["-lock-timeout=30s"] : [];
      const done = await Promise.all(
        limits.map((limit) => conn3x(...options, ...lockOptions, "-var=trouble=true", limit, ...rest)),
      );
      expect(
        done.map(({ status }) => status),
        done.map(({ stdout, stderr }) => stdout + stderr).join("\n---\n"),
      ).toEqual(expected);
    },
  );
});

test("refresh exits with 1 if a host was not read", { timeout: 60_000 }, async () => {
  expect(await conn3x("apply", "-refresh-only", "-auto-approve", "-var=trouble=true")).toMatchObject({
    status: 1,
  });
  expect(await conn3x("apply", "-refresh-only", "-auto-approve")).toMatchObject({ status: 0 });
});

test("the documentation lists the exit codes of every tested command", () => {
  const documentation = readFileSync(
    join(import.meta.dirname, "../../../docs/reference/lifecycle.md"),
    "utf8",
  );
  for (const [command] of rows) {
    const words = command.filter((word) => !/^-(?:auto|var|-)|^true$/.test(word));
    expect(documentation).toContain(`| \`${words.join(" ")}\``);
  }
});

test("does not count an unreadable host as read when it has only a command step", {
  timeout: 60_000,
}, async () => {
  const cwd = join(site.directory, "commands");
  const circuit = readFileSync(join(site.directory, "web.circuit.hcl"), "utf8");
  mkdirSync(cwd);
  writeFileSync(
    join(cwd, "web.circuit.hcl"),
    circuit.replace(/file \{.*?\n {4}\}/s, 'command { run = "true" }'),
  );
  const run = (...args: readonly string[]) => program.run([...args, "-limit=a1,changed"], { cwd });
  expect(await run("apply", "-auto-approve")).toMatchObject({ status: 0 });
  expect(await run("drift", "-var=trouble=true")).toMatchObject({
    status: 3,
    stdout: expect.stringContaining("1 instance on 1 host. 1 of 2 hosts was not read: changed."),
  });
});

describe("when all hosts are unreachable", () => {
  beforeAll(() => site.host.close());

  test.each<readonly [readonly string[], number]>([
    [["plan"], 0],
    [["plan", "-detailed-exitcode"], 3],
    [["plan", "-detailed-exitcode", "-var=text=after"], 2],
    [["drift"], 3],
    [["apply", "-refresh-only", "-auto-approve"], 1],
    [["apply", "-auto-approve"], 1],
    [["run", "--", "true"], 1],
    [["destroy", "-auto-approve"], 1],
  ])("%j exits with %i", { timeout: 60_000 }, async (command, expected) => {
    const { status, stdout, stderr } = await conn3x(...command);
    expect(status, stdout + stderr).toBe(expected);
    if (command[0] === "destroy")
      expect(stdout.replace(/\s+/g, " ")).toMatch(/Destroy incomplete: .* not read: a1/);
  });
});
