/** @module Plays a scenario with one runner, and checks the hosts against those of the embedded engine. */
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { LabHost } from "../../support/lab/host.ts";
import { interruptMarker } from "../bad-commits/services.ts";
import { openFiles } from "../edits/workspace.ts";
import type { Stage } from "../stage.ts";
import { compareHosts } from "./compare-hosts.ts";
import { faults } from "./faults.ts";
import { type ApplyResult, type KillTrigger, type Runner, runApply } from "./runners.ts";
import type { Observation, Remedy, Scenario, ScenarioApply } from "./scenario.ts";

/** The result of one apply, after any advice has been followed. */
export interface ApplyRecord {
  readonly outcome: ApplyResult["outcome"];
  /** Whether a plain engine ran the apply. It is false if an error advised another way. */
  readonly isPlain: boolean;
  /** The `events` of each host include those of a failed apply that precedes this one. */
  readonly hosts: readonly Observation[];
}

export interface Playthrough {
  readonly records: readonly ApplyRecord[];
  /** The violations of the first apply that has any. No later apply is played. */
  readonly violations: readonly string[];
  readonly transcript: string;
}

const killAtMarker =
  (host: LabHost): KillTrigger =>
  async (ended) => {
    const hasEnded = ended.then(() => true);
    while (!(await Promise.race([hasEnded, setTimeout(100)])))
      if ((await host.exec(`test -e ${interruptMarker}`)).status === 0) return true;
    return false;
  };

/** A change of the configuration, or another way to run the one apply. */
type Advice = Remedy | "-engine" | "embedded" | "-refresh=false";

const runnerChanges: Readonly<Partial<Record<Advice, Runner>>> = {
  "-engine": { isPlain: false },
  embedded: { engine: undefined, isPlain: false },
  "-refresh=false": { options: ["-refresh=false"] },
};

/** Finds the advice of the first error. Plain engines show no codes, so the wording decides, as it does for a user. */
function findAdvice(output: string): Advice | undefined {
  const diagnostics = output.split(/^(?=Error: |Warning: )/m);
  const error = diagnostics.find((text) => text.startsWith("Error: "))?.replace(/\s+/g, " ") ?? "";
  // A plain engine reports a cycle by itself, so only the documentation can give the advice.
  if (error.startsWith("Error: Cycle: ")) return "-refresh=false";
  if (error.includes("depends_on = [circuit.")) return "depends_on";
  if (/moved`? (?:block|\{)/.test(error)) return "moved";
  if (/without -engine|"conn3x apply"/.test(error)) return "embedded";
  return error.includes("-engine") ? "-engine" : undefined;
}

/**
 * Checks whether a host must be as under the embedded engine after a failed apply. The exceptions are a kill, and the
 * other hosts when a plain engine fails on one host in the middle of the apply.
 */
function isComparable({ fault }: ScenarioApply, { isPlain }: ApplyRecord, host: number): boolean {
  if (fault?.name === "failing step" || fault?.name === "failing handler")
    return !isPlain || host === fault.host;
  return fault?.name !== "kill";
}

function judge(
  apply: ScenarioApply,
  actual: ApplyRecord,
  expected: ApplyRecord | undefined,
): readonly string[] {
  const { fault, isBad } = apply;
  // A failing handler has no effect if the edit notifies none, or if only a needless restart runs it.
  const allowed: readonly ApplyRecord["outcome"][] =
    fault?.name === "kill"
      ? ["killed"]
      : fault?.name === "failing handler"
        ? expected?.outcome === "failed"
          ? ["failed"]
          : ["failed", "applied"]
        : [fault || isBad ? "failed" : "applied"];
  if (!allowed.includes(actual.outcome)) return [`the outcome is "${actual.outcome}", not "${allowed[0]}"`];
  const hasFailed = actual.outcome !== "applied";
  return (expected?.hosts ?? []).flatMap((host, index) =>
    !hasFailed || isComparable(apply, actual, index)
      ? compareHosts(host, actual.hosts[index]!, hasFailed).map((text) => `host ${index + 1}: ${text}`)
      : [],
  );
}

/**
 * Plays a scenario on restored hosts. If a plan fails, no host may have changed, and the apply is repeated as the error
 * advises.
 * @param directory an empty directory for the configuration and the state
 * @param reference the records of the embedded engine. Without them, only the outcomes are checked.
 */
export async function playScenario(
  { theme, applies }: Scenario,
  stages: readonly Stage[],
  runner: Runner,
  directory: string,
  reference?: readonly ApplyRecord[],
): Promise<Playthrough> {
  await Promise.all(stages.map((stage) => stage.enter(theme)));
  const workspace = openFiles(directory);
  const remedies = new Set<Remedy>();
  const records: ApplyRecord[] = [];
  const violations: string[] = [];
  const observe = (apply: ScenarioApply) => Promise.all(stages.map(apply.observe));

  async function attempt(apply: ScenarioApply, current: Runner): Promise<ApplyResult> {
    const { fault } = apply;
    const host = fault && stages[fault.host]!.host;
    workspace.write(apply.render(remedies, directory));
    if (fault) await faults[fault.name][0](host!);
    const result = await runApply(
      current,
      directory,
      fault?.name === "kill" ? killAtMarker(host!) : undefined,
    );
    if (fault) await faults[fault.name][1](host!);
    workspace.log(`${result.output}[${result.outcome}]`);
    return result;
  }

  async function play(
    apply: ScenarioApply,
    before: readonly Observation[],
    current: Runner,
    followed: readonly Advice[] = [],
  ): Promise<ApplyRecord> {
    const { outcome, output } = await attempt(apply, current);
    const record = { outcome, isPlain: current.isPlain === true, hosts: await observe(apply) };
    if (outcome !== "refused") return record;
    const isUnchanged = ({ files, loaded, events }: Observation, index: number) =>
      events.length === 0 &&
      isDeepStrictEqual([files, loaded], [before[index]!.files, before[index]!.loaded]);
    if (!record.hosts.every(isUnchanged)) violations.push("a host has changed although the plan failed");
    const advice = findAdvice(output);
    if (advice === undefined || followed.includes(advice)) return record;
    workspace.log(`--- Following the advice: ${advice}`);
    if (advice === "depends_on" || advice === "moved") remedies.add(advice);
    return play(apply, before, { ...current, ...runnerChanges[advice] }, [...followed, advice]);
  }

  for (const [index, apply] of applies.entries()) {
    const { description, fault } = apply;
    const title = `${description}${fault ? ` (host ${fault.host + 1}: ${fault.name})` : ""}`;
    workspace.log(`\n=== ${title}`);
    const previous = records.at(-1);
    const record = await play(apply, previous?.hosts ?? (await observe(apply)), runner);
    const hosts = record.hosts.map((host, position) => ({
      ...host,
      events: [...(applies[index - 1]?.fault ? previous!.hosts[position]!.events : []), ...host.events],
    }));
    records.push({ ...record, hosts });
    violations.push(...judge(apply, records.at(-1)!, reference?.[index]));
    if (violations.length > 0)
      return {
        records,
        violations: violations.map((text) => `${title}: ${text}`),
        transcript: workspace.transcript(),
      };
  }
  return { records, violations, transcript: workspace.transcript() };
}
