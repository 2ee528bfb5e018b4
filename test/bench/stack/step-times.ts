/** @module Divides the time of a first apply among groups of steps, using the durations in the run's history. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

interface RecordedStep {
  readonly step: string;
  readonly type: string;
  /** The duration on each host, in milliseconds. */
  readonly durations?: readonly number[];
}

const isPostgresql = ({ step }: RecordedStep): boolean => step.startsWith("stack/postgresql/");
const isPackage = ({ type }: RecordedStep): boolean => type === "conn3x_package";

/** A step belongs to the first group that accepts it. */
const groups: Readonly<Record<string, (step: RecordedStep) => boolean>> = {
  "PostgreSQL's packages": (step) => isPostgresql(step) && isPackage(step),
  "the other packages": isPackage,
  "services and handlers": ({ type }) => type === "conn3x_service" || type.endsWith("_action"),
  "PostgreSQL's other steps": isPostgresql,
  "accounts and firewall rules": ({ step }) => /^stack\/(accounts|firewall)\//.test(step),
  "the other steps": () => true,
};

const remainder = "start-up, login and plan";

export const stepGroupNames: readonly string[] = [...Object.keys(groups), remainder];

/**
 * Returns the milliseconds that the average host has spent in each group, during the only run in a directory.
 * @param elapsed the duration of that run
 */
export function readStepTimes(directory: string, elapsed: number): ReadonlyMap<string, number> {
  const [file] = globSync(join(directory, "terraform.tfstate.history/*.changes.json"));
  const { changes } = JSON.parse(readFileSync(file!, "utf8")) as { changes: readonly RecordedStep[] };
  const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
  const times = new Map(Object.keys(groups).map((name) => [name, 0]));
  for (const change of changes) {
    const { durations = [] } = change;
    if (durations.length === 0) continue;
    const [name] = Object.entries(groups).find(([, accepts]) => accepts(change))!;
    times.set(name, times.get(name)! + sum(durations) / durations.length);
  }
  return times.set(remainder, elapsed - sum([...times.values()]));
}
