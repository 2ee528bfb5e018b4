/** @module Defines the faults that one host has during an apply. */
import type { LabHost } from "../../support/lab/host.ts";
import { interruptMarker } from "../bad-commits/services.ts";
import { renderBlock, renderSettings } from "../edits/render.ts";
import { faultScripts } from "../edits/services.ts";

type Switch = (host: LabHost) => Promise<unknown>;

const run =
  (script: string): Switch =>
  (host) =>
    host.must(script);

const obstacleFile = "/run/obstacle";

/** The functions that begin and end each fault. `failing step` and `kill` need the step of {@link insertObstacle}. */
export const faults = {
  "failing step": [run(`touch ${obstacleFile}`), run(`rm ${obstacleFile}`)],
  "failing handler": [run(faultScripts.handler[0]), run(faultScripts.handler[1])],
  dead: [(host) => host.cut(), (host) => host.mend()],
  frozen: [(host) => host.freeze(), (host) => host.thaw()],
  kill: [run(`rm -f ${interruptMarker}; touch ${obstacleFile}`), run(`rm ${obstacleFile}`)],
} satisfies Record<string, readonly [begin: Switch, end: Switch]>;

export type Fault = keyof typeof faults;

/**
 * Inserts a step that the fault stops on its host. For `failing step`, the step logs its successful runs in a file, so a
 * repeated command is a difference between hosts. For `kill`, the step creates the marker on which the run is killed.
 * @param circuit the text of a circuit file
 * @param position a number from 0 up to 1 that selects the place among the steps and module calls
 */
export function insertObstacle(circuit: string, fault: Fault, name: string, position: number): string {
  if (fault !== "kill" && fault !== "failing step") return circuit;
  const isClear = `test ! -e ${obstacleFile}`;
  const [kind, settings] =
    fault === "kill"
      ? ["wait_for", { command: `${isClear} || ! touch ${interruptMarker} # ${name}`, timeout: 60 }]
      : ["command", { run: `${isClear} && echo ${name} >>/srv/story/commands` }];
  const step = renderBlock(`step "${name}"`, [renderBlock(kind, renderSettings(settings))]);
  const places = [...circuit.matchAll(/^ {2}(?:step|module) "|^\}/gm)];
  const { index } = places[Math.floor(position * places.length)]!;
  return `${circuit.slice(0, index)}${step.replace(/^/gm, "  ")}\n${circuit.slice(index)}`;
}
