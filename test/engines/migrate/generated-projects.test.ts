/** Compares Ansible and the translation on generated projects. `CONN3X_PLAYBOOKS` sets their number. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterAll, expect, test } from "vitest";
import { testSeed } from "../../support/seed.ts";
import { findTestProgram } from "../programs.ts";
import { compareProjects } from "./compare-projects.ts";
import { generateProject } from "./generate-project.ts";
import { regressionProjects } from "./regression-projects.ts";

const ansible = findTestProgram("ansible-playbook");
const count = Number(process.env.CONN3X_PLAYBOOKS || 12);
const root = mkdtempSync(join(tmpdir(), "conn3x-playbooks-"));
afterAll(() => rmSync(root, { recursive: true }));

test.skipIf(!ansible)(
  "a project that is reported as translated creates the same files",
  { timeout: 120_000 + count * 10_000 },
  async () => {
    const projects = Array.from({ length: count }, (_, at) => generateProject(testSeed, `p${at + 1}`));
    const counts = { same: 0, wrong: 0, different: 0, manual: 0 };
    const comparisons = await compareProjects(ansible!, root, projects);
    for (const [at, { name, status, expected, actual, error }] of comparisons.entries()) {
      const source = [
        `Seed ${testSeed}, project ${name}`,
        ...Object.entries(projects[at]!.files).flat(),
      ].join("\n");
      expect.soft(error, source).toBeUndefined();
      if (status === "translated") expect.soft(actual, source).toEqual(expected);
      counts[status !== "translated" ? status : isDeepStrictEqual(actual, expected) ? "same" : "wrong"]++;
    }
    console.log(counts);
    // The comparison proves nothing if the report excuses most projects.
    expect(counts.same).toBeGreaterThanOrEqual(count / 4);
  },
);

test.skipIf(!ansible)(
  "the projects that once differed create the same files",
  { timeout: 300_000 },
  async () => {
    for (const { name, status, expected, actual, error } of await compareProjects(
      ansible!,
      root,
      regressionProjects,
    )) {
      expect.soft(status, name).not.toBe("manual");
      expect.soft(expected, name).not.toEqual({});
      expect.soft(error ?? actual, name).toEqual(expected);
    }
  },
);
