/** @module Measures OpenTofu's own CPU time for a plan of the baseline workload, against the same resources as literals. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findEngines } from "../../engines/engine.ts";
import { openLab } from "../../support/lab/lab.ts";
import type { Benchmark, BenchOptions, Figure } from "../figure.ts";
import { runChecked, type Site, writeFiles } from "../stack/rounds.ts";
import { writeBaselineWorkload } from "./baseline-workload.ts";
import { writeLiteralConfiguration } from "./literal-configuration.ts";

const defaultHostCounts = [3, 12, 24];

const getFigureName = (hostCount: number): string => `OpenTofu's CPU time for ${hostCount} hosts`;

/** Grows one site through the host counts, so that each host is configured only once. */
export const tofuBenchmark: Benchmark = async (options) => {
  const counts = (options.hostCount === undefined ? defaultHostCounts : [options.hostCount]).filter(
    (count) => options.only?.test(getFigureName(count)) ?? true,
  );
  if (counts.length === 0) return [];
  const tofu = findEngines().find(({ name }) => name === "tofu");
  if (tofu === undefined) throw new Error("The tofu benchmark requires OpenTofu.");
  console.error(`OpenTofu ${tofu.version}`);
  const lab = await openLab({ name: "bench-tofu", log: console.error });
  const scratch = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  try {
    const hosts = await lab.up(Array.from({ length: Math.max(...counts) }, (_, n) => `web${n + 1}`));
    const figures: Figure[] = [];
    for (const count of counts) {
      const site = { lab, hosts: hosts.slice(0, count), directory: join(scratch, "site") };
      const figure = await measureSite(site, tofu.program, options);
      figures.push(figure);
      const half = figures.find(({ name }) => name === getFigureName(count / 2));
      if (half === undefined) continue;
      const reference = { name: `${count / 2} hosts`, values: half.values };
      figures.push({ ...figure, name: `${figure.name}, growth`, reference, budget: 2.5 });
    }
    return figures;
  } finally {
    await lab.down();
    rmSync(scratch, { recursive: true, force: true });
  }
};

async function measureSite(
  site: Site,
  tofu: string,
  { dist, previous, rounds }: BenchOptions,
): Promise<Figure> {
  await applyBaseline(site, dist);
  // An earlier build may be unable to read the state of this one.
  const previousSite = { ...site, directory: `${site.directory}-previous` };
  if (previous !== undefined) await applyBaseline(previousSite, previous);
  const literalSite = { ...site, directory: `${site.directory}-literal` };
  writeLiteralConfiguration(site.directory, literalSite.directory);
  const [values, floor, earlier]: [number[], number[], number[]] = [[], [], []];
  while (values.length < rounds) {
    values.push(await measurePlan(site, tofu, dist));
    floor.push(await measurePlan(literalSite, tofu, dist));
    if (previous !== undefined) earlier.push(await measurePlan(previousSite, tofu, previous));
  }
  return {
    name: getFigureName(site.hosts.length),
    unit: "s",
    values,
    ...(previous !== undefined && { previous: earlier }),
    reference: { name: "literal values", values: floor },
    budget: 1.5,
  };
}

async function applyBaseline(site: Site, dist: string): Promise<void> {
  writeBaselineWorkload(site);
  await runChecked(site, [process.execPath, join(dist, "conn3x.cjs"), "apply", "-auto-approve"]);
}

/**
 * Returns the CPU seconds of `tofu plan`. They exclude the provider, which Conn3x serves from its own process.
 * @throws Error if the plan fails or is not empty
 */
async function measurePlan(site: Site, tofu: string, dist: string): Promise<number> {
  writeFiles(site, { "timed-tofu": `#!/bin/sh\nexec time -qf '%U %S' -o "$1.time" '${tofu}' "$@"\n` });
  const plan = ["plan", "-detailed-exitcode", "-engine=./timed-tofu"];
  await runChecked(site, [process.execPath, join(dist, "conn3x.cjs"), ...plan]);
  const [user, system] = readFileSync(join(site.directory, "plan.time"), "utf8").split(" ").map(Number);
  const seconds = Number((user! + system!).toFixed(2));
  console.error(`tofu plan for ${site.hosts.length} hosts: ${seconds} s`);
  return seconds;
}
