/** @module Turns generated edits into scenarios for several hosts. */
import { isDeepStrictEqual } from "node:util";
import type { Configuration } from "../edits/configuration.ts";
import { describeFreshHost, describeService } from "../edits/fresh-host.ts";
import { generateSequences } from "../edits/generate.ts";
import { isReasonable } from "../edits/is-reasonable.ts";
import { normalizeSnapshot } from "../edits/judge.ts";
import { renderMovedBlocks } from "../edits/moved-blocks.ts";
import { createRandom } from "../edits/random.ts";
import { renderFiles, renderLogin } from "../edits/render.ts";
import { readServices, servicesTheme } from "../edits/services.ts";
import type { Stage } from "../stage.ts";
import { type Fault, insertObstacle } from "./faults.ts";
import type { Observation, Scenario, ScenarioApply } from "./scenario.ts";

/** The addition to an edit. `reorder` reverses the order of the circuits. */
export type Twist = Fault | "reorder" | "none";

interface Edit {
  readonly description: string;
  readonly configuration: Configuration;
}

const reverseCircuits = ({ circuits }: Configuration): Configuration => ({
  circuits: circuits.toReversed(),
  hasDependsOn: true,
});

/** Checks whether a twist has any effect on the edit that leads from `before` to `after`. */
function suits(twist: Twist, before: Configuration, after: Configuration): boolean {
  if (twist === "none") return true;
  if (isDeepStrictEqual(describeFreshHost(before), describeFreshHost(after))) return false;
  return twist !== "reorder" || (after.circuits.length > 1 && isReasonable(reverseCircuits(after)));
}

/** Selects one edit for each twist. An edit that does not suit its twist is applied together with the next one. */
function selectEdits(seed: number, twists: readonly Twist[]): readonly Edit[] {
  for (let attempt = 0; ; attempt++) {
    const { start, rounds } = generateSequences(10, seed * 100 + attempt)[0]!;
    const selected: Edit[] = [{ description: "first apply", configuration: start }];
    const pending: string[] = [];
    for (const { description, configuration } of rounds.flat()) {
      const twist = twists[selected.length - 1]!;
      if (description === "apply again") continue;
      pending.push(description);
      if (!suits(twist, selected.at(-1)!.configuration, configuration)) continue;
      selected.push({
        description: pending.splice(0).join(" and "),
        configuration: twist === "reorder" ? reverseCircuits(configuration) : configuration,
      });
      if (selected.length > twists.length) return selected;
    }
  }
}

async function observe(stage: Stage, configuration: Configuration): Promise<Observation> {
  const services = await readServices(stage.host);
  const running = services.filter(({ isRunning }) => isRunning);
  return {
    files: normalizeSnapshot(await stage.snapshot()),
    loaded: Object.fromEntries(running.map(({ name, loaded }) => [name, loaded.join(", ")])),
    current: Object.fromEntries(
      running.map(({ name }) => [name, describeService(configuration, name).lines.join(", ")]),
    ),
    events: services.flatMap(({ name, events }) => events.map((event) => `${name} ${event}`)),
  };
}

/** Generates a first apply and one edit for each twist. An edit with a fault is applied again without the fault. */
export function generateEditScenario(
  stages: readonly Stage[],
  seed: number,
  twists: readonly Twist[],
): Scenario {
  const random = createRandom(seed);
  const edits = selectEdits(seed, twists);
  const hostNames = stages.map(({ host }) => host.name);
  const applies = edits.flatMap(({ description, configuration }, index): ScenarioApply[] => {
    const twist = twists[index - 1] ?? "none";
    const fault =
      twist === "none" || twist === "reorder"
        ? undefined
        : { name: twist, host: random.below(stages.length) };
    const file = `${random.pick(configuration.circuits)!.id}.circuit.hcl`;
    const position = random.below(100) / 100;
    const history = edits.slice(0, index + 1).map((edit) => edit.configuration);
    const apply: ScenarioApply = {
      description: twist === "reorder" ? `reverse the circuits and ${description}` : description,
      observe: (stage) => observe(stage, configuration),
      render(remedies, directory) {
        const hasDependsOn = configuration.hasDependsOn || remedies.has("depends_on");
        const files = {
          ...renderFiles({ ...configuration, hasDependsOn }, "embedded", renderLogin(...stages)),
        };
        if (fault) files[file] = insertObstacle(files[file]!, fault.name, `obstacle${index}`, position);
        if (remedies.has("moved")) files["moved.tf"] = renderMovedBlocks(history, directory, hostNames);
        return files;
      },
    };
    return fault
      ? [
          { ...apply, fault },
          { ...apply, description: "apply again" },
        ]
      : [apply];
  });
  return { theme: servicesTheme, applies };
}
