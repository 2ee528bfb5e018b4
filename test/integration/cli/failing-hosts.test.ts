/**
 * Tests that a problem with one host does not stop a command on the other hosts. The state of the failing host is kept,
 * and one warning is reported.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { bundleReusedProgram, type Program } from "../../support/program.ts";
import { type FailingHostsSite, openFailingHostsSite } from "./failing-hosts.ts";

let program: Program;
let site: FailingHostsSite;
beforeAll(async () => {
  [program, site] = await Promise.all([bundleReusedProgram(), openFailingHostsSite()]);
});
afterAll(async () => {
  await site?.remove();
});

const conn3x = (...args: readonly string[]) => program.run(args, { cwd: site.directory });
const troubled = ["-var=trouble=true"];
const contents = (): Record<string, string> =>
  Object.fromEntries(
    [...site.healthy, ...Object.keys(site.troubles)].map((name) => [
      name,
      readFileSync(site.file(name), "utf8"),
    ]),
  );
const readStoredInstance = (name: string): unknown => {
  const { resources } = JSON.parse(readFileSync(join(site.directory, "terraform.tfstate"), "utf8"));
  return resources[0].instances.find((instance: { index_key: string }) => instance.index_key === name);
};
const expectWarned = (output: string): void => {
  const normalized = output.replace(/\s+/g, " ");
  for (const [name, { summary }] of Object.entries(site.troubles)) {
    expect(normalized).toContain(`Warning: ${summary}`);
    expect(normalized, name).toMatch(
      new RegExp(`on host ${name} |on host "${name}"|: (?:\\w+, )*${name}[,.]| ${name}: `),
    );
  }
};

describe("failing hosts", () => {
  test("do not affect other hosts in plan, apply, drift, refresh and run", { timeout: 120_000 }, async () => {
    expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0 });
    const before = contents();
    const stored = Object.fromEntries(
      Object.keys(site.troubles).map((name) => [name, readStoredInstance(name)]),
    );

    const planned = await conn3x("plan", "-expand", "-var=text=after", ...troubled);
    expect(planned.status, planned.stdout + planned.stderr).toBe(0);
    expectWarned(planned.stdout + planned.stderr);
    for (const name of site.healthy)
      expect(planned.stdout).toMatch(new RegExp(`^ +~ note .*\\b${name}\\b`, "m"));

    const applied = await conn3x("apply", "-auto-approve", "-var=text=after", ...troubled);
    expect(applied.status).toBe(1);
    expectWarned(applied.stdout + applied.stderr);
    for (const [name, { summary }] of Object.entries(site.troubles))
      expect(applied.stdout).toMatch(new RegExp(`^ +${name} +note +${summary}`, "m"));
    expect(contents()).toEqual({ ...before, a1: "after", z1: "after" });
    for (const [name, instance] of Object.entries(stored))
      expect(readStoredInstance(name), name).toEqual(instance);

    const same = ["-var=text=before", "-limit=port,changed", ...troubled];
    expect(await conn3x("drift", ...same)).toMatchObject({ status: 3 });
    writeFileSync(site.file("z1"), "by hand");
    const drift = await conn3x("drift", "-var=text=after", ...troubled);
    expect(drift.status).toBe(2);
    expectWarned(drift.stdout + drift.stderr);
    expect(drift.stdout).toMatch(/ z1 +changed outside Conn3x/);
    expect(await conn3x("apply", "-refresh-only", "-auto-approve", ...troubled)).toMatchObject({ status: 1 });
    for (const [name, instance] of Object.entries(stored))
      expect(readStoredInstance(name), name).toEqual(instance);

    const run = await conn3x("run", ...troubled, "--", "echo here");
    expect(run.status).toBe(1);
    for (const name of site.healthy) expect(run.stdout).toContain(`${name}: done\n  here\n`);
    for (const name of Object.keys(site.troubles)) expect(run.stdout).toContain(`${name}: not run\n`);

    const destroyed = await conn3x("destroy", "-auto-approve", ...troubled);
    expect(destroyed.status).toBe(1);
    // Only the port of the "port" host was edited, so its object is removed through the address stored in the state.
    for (const name of Object.keys(site.troubles))
      expect([name, readStoredInstance(name) === undefined]).toEqual([name, name === "port"]);
    for (const name of site.healthy) expect(readStoredInstance(name)).toBeUndefined();
    expect(await conn3x("destroy", "-auto-approve")).toMatchObject({ status: 0 });
  });

  test("do not affect other hosts in import", { timeout: 120_000 }, async () => {
    const names = [...site.healthy, ...Object.keys(site.troubles)];
    for (const name of names) writeFileSync(site.file(name), "before");
    const take = (name: string) =>
      conn3x("import", ...troubled, `conn3x_file.web__note["${name}"]`, `web/${name}:${site.file(name)}`);
    for (const [name, { summary }] of Object.entries(site.troubles)) {
      const refused = await take(name);
      const normalized = (refused.stdout + refused.stderr).replace(/[│╷╵\s]+/g, " ");
      expect([name, refused.status, normalized]).toEqual([
        name,
        1,
        expect.stringContaining(`Error: ${summary}`),
      ]);
      expect(normalized).toContain(name);
    }
    for (const name of site.healthy) expect(await take(name)).toMatchObject({ status: 0 });
    for (const name of names)
      expect([name, readStoredInstance(name) !== undefined]).toEqual([name, site.healthy.includes(name)]);
  });
});
