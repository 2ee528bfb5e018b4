/** @module Compares Conn3x with Ansible, Mitogen and the floor. A round has only the runs that the selected figures need. */
import { memoizeByString } from "../../../src/values/memoize.ts";
import { startMirror } from "../../support/lab/mirror.ts";
import type { BenchOptions, Figure } from "../figure.ts";
import { installPeer } from "../peers/install.ts";
import type { Tool } from "../peers/tool.ts";
import { measureFloor } from "./floor.ts";
import { measureConn3x, measurePlaybook, type Site, type ToolRound } from "./rounds.ts";
import { stepGroupNames } from "./step-times.ts";

/** The slow mirror gives each host 50 Mbit/s. */
const slowMirror = { latency: 50, bytesPerSecond: 50e6 / 8 };

const referenceNames = { ansible: "Ansible", mitogen: "Ansible with Mitogen", floor: "The floor" };

type Reference = keyof typeof referenceNames;
type Contender = Reference | "current" | "previous";

/** The definition of a figure. */
export interface ToolQuantity {
  readonly name: string;
  /** The run of Conn3x. The reference's equivalent of a plan is a run with no changes. */
  readonly run: "first" | "noOp" | "plan";
  /** The group of steps to report instead of the whole run. */
  readonly steps?: string;
  readonly reference?: Reference;
  readonly usesMirror?: true;
  readonly budget?: number;
}

const firstApplies: readonly ToolQuantity[] = [
  { name: "First apply", run: "first", reference: "ansible", budget: 1 },
  { name: "First apply, against Mitogen", run: "first", reference: "mitogen", budget: 0.5 },
  { name: "First apply, against the floor", run: "first", reference: "floor", budget: 1.15 },
];

export const toolQuantities: readonly ToolQuantity[] = [
  ...firstApplies,
  ...stepGroupNames.map(
    (steps): ToolQuantity => ({ name: `First apply, time for ${steps}`, run: "first", steps }),
  ),
  ...firstApplies.map(
    (one): ToolQuantity => ({
      ...one,
      name: one.name.replace("apply", "apply from a slow mirror"),
      usesMirror: true,
    }),
  ),
  { name: "Apply with no changes", run: "noOp", reference: "ansible", budget: 0.2 },
  { name: "Apply with no changes, against Mitogen", run: "noOp", reference: "mitogen", budget: 0.5 },
  { name: "Plan with no changes", run: "plan", reference: "ansible", budget: 0.2 },
];

/** Measures some of the {@link toolQuantities}. */
export async function measureToolFigures(
  site: Site,
  quantities: readonly ToolQuantity[],
  options: BenchOptions,
): Promise<readonly Figure[]> {
  await using mirror = await startMirror(site.lab, site.hosts, slowMirror);
  const results = new Map<string, ToolRound[]>();
  const toKey = (contender: Contender, { usesMirror }: ToolQuantity) => `${contender} ${usesMirror}`;
  const runs = quantities.flatMap((quantity) =>
    listContenders(quantity, options).map((contender) => ({ contender, quantity })),
  );
  const builds = Map.groupBy(runs, ({ contender, quantity }) => toKey(contender, quantity));
  for (let round = 0; round < options.rounds; round++) {
    for (const [key, served] of builds) {
      const { contender, quantity } = served[0]!;
      const withNoOp = served.some((one) => one.quantity.run !== "first");
      const place = quantity.usesMirror ? { ...site, mirror } : site;
      results.getOrInsert(key, []).push(await measureContender(place, contender, withNoOp, options));
    }
  }
  return quantities.map((quantity) =>
    toFigure(
      quantity,
      listContenders(quantity, options),
      (contender) => results.get(toKey(contender, quantity))!,
    ),
  );
}

function listContenders({ reference }: ToolQuantity, { previous }: BenchOptions): readonly Contender[] {
  // Time can move between groups of steps without a regression.
  if (reference === undefined) return ["current"];
  return previous === undefined ? ["current", reference] : ["current", "previous", reference];
}

async function measureContender(
  site: Site,
  contender: Contender,
  withNoOp: boolean,
  { dist, previous }: BenchOptions,
): Promise<ToolRound> {
  if (contender === "current") return measureConn3x(site, dist, withNoOp);
  if (contender === "previous") return measureConn3x(site, previous!, withNoOp);
  if (contender === "floor") return { first: await measureFloor(site) };
  return measurePlaybook(site, await requirePeer(contender), withNoOp);
}

const requirePeer = memoizeByString(2, async (name: string): Promise<Tool> => {
  const { tool, version } = await installPeer(name);
  if (tool === undefined) throw new Error(`The stack benchmark cannot run: ${version}.`);
  console.error(version);
  return tool;
});

function toFigure(
  { name, run, steps, reference, budget }: ToolQuantity,
  contenders: readonly Contender[],
  getRounds: (contender: Contender) => readonly ToolRound[],
): Figure {
  const read = (round: ToolRound) =>
    steps === undefined ? (round[run] ?? round.noOp)!.elapsed : round.stepTimes!.get(steps)!;
  const toSeconds = (contender: Contender) =>
    getRounds(contender).map((round) => Math.round(read(round)) / 1000);
  return {
    name,
    unit: "s",
    values: toSeconds("current"),
    ...(contenders.includes("previous") && { previous: toSeconds("previous") }),
    ...(reference && { reference: { name: referenceNames[reference], values: toSeconds(reference) } }),
    ...(budget !== undefined && { budget }),
  };
}
