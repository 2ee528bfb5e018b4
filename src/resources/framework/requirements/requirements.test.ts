/**
 * Runs the requirements query in the local shell, and checks the parsed results and the diagnostics that they produce.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { at } from "../../../values/path.ts";
import type { PlannedClaims } from "../plan-context.ts";
import type { Requirement } from "./check-requirement.ts";
import { reportUnmetRequirement } from "./check-requirement.ts";
import { type RequirementQueryKey, requirementsQuery } from "./facts.ts";

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "conn3x-needs-"));
});
afterAll(() => rmSync(folder, { recursive: true }));

function runQuery(subjects: readonly RequirementQueryKey[], path = process.env.PATH) {
  const { stdout } = spawnSync("/bin/sh", ["-c", requirementsQuery.buildScript(subjects).text], {
    env: { PATH: path },
  });
  return requirementsQuery.parse(stdout, subjects);
}

const user = (name: string): RequirementQueryKey => ({ type: "user", name });
const group = (name: string): RequirementQueryKey => ({ type: "group", name });
const space = (name: string): RequirementQueryKey => ({ type: "space", name });
const exists = (type: string, is: boolean) => ({ state: "present", facts: { type, exists: is } });

describe("the requirements query", () => {
  const me = userInfo().username;

  test("distinguishes existing users and groups from missing ones in any order", () => {
    const subjects = [
      group("nosuchgroup"),
      user(me),
      user("nosuchuser"),
      user("no.such[u]ser*"),
      user("root"),
    ];
    expect(runQuery(subjects)).toEqual([
      exists("group", false),
      exists("user", true),
      exists("user", false),
      exists("user", false),
      exists("user", true),
    ]);
  });

  test("returns the most similar name for a missing user", () => {
    expect(runQuery([user("rooot")])).toMatchObject([{ facts: { exists: false, nearest: "root" } }]);
  });

  test("finds users when getent is not installed", () => {
    const bin = join(folder, "bin");
    mkdirSync(bin);
    for (const tool of ["cat", "id"])
      symlinkSync(
        spawnSync("sh", ["-c", `command -v ${tool}`], { encoding: "utf8" }).stdout.trim(),
        join(bin, tool),
      );
    expect(runQuery([user(me), user("nosuchuser")], bin)).toEqual([
      exists("user", true),
      exists("user", false),
    ]);
  });

  test("reports the free space of the nearest existing directory", () => {
    const [found, same] = runQuery([space(`${folder}/a/b/c`), space(`${folder}`)]);
    expect(found).toEqual({ state: "present", facts: { type: "space", bytes: expect.any(Number) } });
    expect(same).toEqual(found);
  });

  test("reports the space as unreadable if df is missing or its output is invalid", () => {
    const unknown = { state: "unreadable", why: "could not be read" };
    const bin = join(folder, "none");
    mkdirSync(bin);
    expect(runQuery([space("/")], bin)).toEqual([unknown]);
    writeFileSync(join(bin, "df"), "#!/bin/sh\necho heading; echo nonsense\n", { mode: 0o755 });
    expect(runQuery([space("/")], `${bin}:/bin:/usr/bin`)).toEqual([unknown]);
  });

  // These lines use the POSIX format of `df -P`. The "Available" column excludes the reserved blocks of ext4.
  test.each([
    ["/dev/sda1      1000      400       550      43% /", 600],
    ["a b:c d        1000      400       600      40% /mnt/with space", 600],
    ["overlay        1000     1000         0     100% /", 0],
    ["overlay        1000     1000       -50     106% /", 0],
    ["none           1000      100       900        - /sys", 900],
  ])("parses the df line %s", (line, kilobytes) => {
    const stdout = Buffer.from(`Filesystem 1024-blocks Used Available Capacity Mounted on\n${line}\n`);
    expect(requirementsQuery.parse(stdout, [space("/x")])).toEqual([
      { state: "present", facts: { type: "space", bytes: kilobytes * 1024 } },
    ]);
  });
});

describe("an unmet requirement", () => {
  const owner: Requirement = { type: "user", name: "www", setting: "owner" };
  const optional = { ...owner, isInitialOnly: true };
  const planning =
    (...names: string[]): PlannedClaims =>
    (type) =>
      names.map((name) => ({ key: [`${type}:${name}`], role: "sets", setting: "name" }));
  const large: Requirement = {
    type: "space",
    name: "/srv/big",
    value: String(3 * 1024 ** 3),
    setting: "source",
  };
  const missing = { state: "present", facts: { type: "user", exists: false } } as const;
  const left = (bytes: number) => ({ state: "present", facts: { type: "space", bytes } }) as const;

  test("is an error on the setting if no other change could satisfy it", () => {
    expect(reportUnmetRequirement(owner, missing, false)).toEqual([
      {
        severity: "error",
        code: "unknown-user",
        summary: "Unknown user",
        detail:
          "The user www does not exist on the host. Create it in an earlier step, or use an existing one.",
        attribute: at("owner"),
      },
    ]);
    expect(reportUnmetRequirement(large, left(1.5 * 1024 ** 3), false)).toMatchObject([
      {
        severity: "error",
        detail:
          "/srv/big requires 3.0 GiB, but its file system on the host has only 1.5 GiB free. Free up space, or choose another path.",
        attribute: at("source"),
      },
    ]);
  });

  test("is ignored for a user, and is a warning for disk space, if an earlier step may satisfy it", () => {
    expect(reportUnmetRequirement(owner, missing, true)).toEqual([]);
    expect(reportUnmetRequirement(large, left(10), true)).toMatchObject([{ severity: "warning" }]);
  });

  test("is ignored if an earlier step creates the user, and is a warning if that step creates a similar name", () => {
    expect(reportUnmetRequirement(owner, missing, true, planning("www", "www2"))).toEqual([]);
    expect(reportUnmetRequirement(owner, missing, true, planning("www2"))).toMatchObject([
      { severity: "warning", detail: 'The user www does not exist on the host. Did you mean "www2"?' },
    ]);
  });

  test("is at most a warning if it is optional", () => {
    const near = { state: "present", facts: { type: "user", exists: false, nearest: "www2" } } as const;
    expect(reportUnmetRequirement(optional, missing, false)).toEqual([]);
    expect(reportUnmetRequirement(optional, near, false)).toMatchObject([
      { severity: "warning", detail: 'The user www does not exist on the host. Did you mean "www2"?' },
    ]);
  });

  test("is not reported if it is satisfied or could not be checked", () => {
    const there = { state: "present", facts: { type: "user", exists: true } } as const;
    expect(reportUnmetRequirement(owner, there, false)).toEqual([]);
    expect(reportUnmetRequirement(owner, { state: "unreadable", why: "" }, false)).toEqual([]);
    expect(reportUnmetRequirement(large, left(3 * 1024 ** 3), false)).toEqual([]);
  });
});
