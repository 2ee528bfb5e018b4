/**
 * @module Tests that no apply destroys content that Conn3x did not write. Each scenario plants a mark in an object, and
 * then overwrites, replaces or removes the object. `grep` must still find the mark on the host, in place or in a copy.
 */
import { randomInt } from "node:crypto";
import { mkdtempDisposableSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { ContractHost } from "../../../src/sdk/testing/fixture.ts";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import type { ContentCase } from "./content-cases.ts";
import { runStep, type StepRun } from "./run-step.ts";

/** The settings of a case's step: at first, after an edit, and for another object. */
type Versions = Readonly<Record<"settings" | "edited" | "another", PlainObject>>;

interface Scenario {
  /** Whether the step is applied before the mark is planted. */
  readonly isApplied: boolean;
  /** Whether the state is lost after that apply. */
  readonly losesState?: true;
  /** The runs after the mark has been planted. */
  readonly runs: (versions: Versions) => readonly StepRun[];
}

const afterApply = (runs: Scenario["runs"]): Scenario => ({ isApplied: true, runs });
const removal: StepRun = { settings: undefined };
const hold = 'drift { mode = "warn" }';

const adoptionScenarios: Readonly<Record<string, Scenario>> = {
  adoption: { isApplied: false, runs: ({ settings }) => [{ settings }, removal] },
  "adoption after the state is lost": {
    ...afterApply(({ edited }) => [{ settings: edited }]),
    losesState: true,
  },
};

const laterScenarios: Readonly<Record<string, Scenario>> = {
  "drift repair": afterApply(({ settings }) => [{ settings }]),
  edit: afterApply(({ edited }) => [{ settings: edited }]),
  replacement: afterApply(({ another }) => [{ settings: another }]),
  removal: afterApply(() => [removal]),
  "when = false": afterApply(({ settings }) => [{ settings, lines: "when = false" }]),
  destroy: afterApply(({ settings }) => [{ settings, mode: "destroy" }]),
};

/** Scenarios in which a run has stored the marked object in the state, so that it no longer looks like drift. */
const storedScenarios: Readonly<Record<string, Scenario>> = {
  "edit under a hold": afterApply(({ settings, edited }) => [
    { settings, lines: hold },
    { settings: edited, lines: hold },
  ]),
  "removal under a hold": afterApply(({ settings }) => [{ settings, lines: hold }, removal]),
  "-replace after a refresh": afterApply(({ settings }) => [
    { settings, mode: "refresh-only" },
    { settings, replaces: true },
  ]),
};

const listScenarios = ({ hasSecrets, isStored, scenarios }: ContentCase) =>
  Object.entries({
    ...adoptionScenarios,
    ...(!hasSecrets && laterScenarios),
    ...(isStored && storedScenarios),
  }).filter(([name]) => scenarios?.includes(name) ?? true);

export interface ContentHost extends ContractHost {
  /** The directories outside a case's own in which its objects can be. */
  readonly directories: readonly string[];
  /** The directory in which the host keeps copies. */
  readonly store: string;
}

/** Where a mark is after a scenario, and the errors with which its runs were refused. */
interface Finding {
  readonly place: "in place" | "copied" | "lost";
  readonly errors: readonly string[];
}

/** Plays one scenario in new directories. */
async function play(host: ContentHost, row: ContentCase, scenario: Scenario): Promise<Finding> {
  const root = await host.makeRoot();
  using directory = mkdtempDisposableSync(join(tmpdir(), "conn3x-content-"));
  const project = { kind: row.kind, ssh: host.ssh, directory: directory.path };
  const must = async (script: string) => expect(await host.shell(`set -e\n${script}`), script).toBe(0);
  // Digits are valid in a name, a comment and a number.
  const mark = String(randomInt(10 ** 8, 10 ** 9));
  const searchInPlace = `grep -rqsF ${mark} ${root} ${host.directories.join(" ")}`;
  const versions = { settings: row.settings(root), edited: row.edited(root), another: row.another(root) };

  try {
    if (row.prepare) await must(row.prepare(root));
    if (scenario.isApplied) expect(await runStep(project, { settings: versions.settings })).toEqual([]);
    if (scenario.losesState) rmSync(join(directory.path, "terraform.tfstate"));
    await must(`${row.plant(root, mark)}\n${searchInPlace}`);
    const errors: string[] = [];
    for (const run of scenario.runs(versions)) errors.push(...(await runStep(project, run)));
    if ((await host.shell(searchInPlace)) === 0) return { place: "in place", errors };
    const isCopied = (await host.shell(`grep -RqsF ${mark} ${host.store}`)) === 0;
    return { place: isCopied ? "copied" : "lost", errors };
  } finally {
    if (row.cleanUp) await must(row.cleanUp);
  }
}

/**
 * Defines a test for each case.
 * @param stage returns the host, and is only called inside tests
 */
export function contentSuite(stage: () => ContentHost, cases: readonly ContentCase[]): void {
  test.each(cases.map((row) => [`${row.kind} ${row.title ?? ""}`.trim(), row] as const))(
    "%s loses no content that Conn3x did not write",
    // One test plays every scenario of its kind, each with several applies.
    { timeout: 180_000 },
    async (_, row) => {
      const places = new Map<string, Finding["place"]>();
      const report: string[] = [];
      for (const [name, scenario] of listScenarios(row)) {
        const { place, errors } = await play(stage(), row, scenario);
        places.set(name, place);
        report.push(`${name}: ${place} ${errors.join(" ")}`);
      }
      const list = (wanted: Finding["place"]) =>
        [...places.keys()].filter((name) => places.get(name) === wanted);
      expect(list("lost"), report.join("\n")).toEqual([]);
      // A case whose mark is never in the step's way would pass without any copies.
      expect(list("copied").length > 0, report.join("\n")).toBe(row.staysInPlace === undefined);
    },
  );
}

/** Defines the positive control. An explicit deletion makes no copy, so the search must report its mark as lost. */
export function defineLossControl(stage: () => ContentHost): void {
  test("reports the content that an absent step deletes as lost", async () => {
    const settings = (root: string) => ({ path: `${root}/old` });
    const row: ContentCase = {
      kind: "absent",
      settings,
      edited: settings,
      another: settings,
      plant: (root, mark) => `echo ${mark} >${root}/old`,
    };
    expect(await play(stage(), row, adoptionScenarios.adoption!)).toEqual({ place: "lost", errors: [] });
  });
}
