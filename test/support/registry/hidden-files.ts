/** @module Finds the files that a reviewer cannot read in a plan of the published modules. */
import type { PlanJson } from "../../engines/json.ts";

/** The attributes that hold the text of a file. */
const textAttributes = ["content", "rendered", "settings"];

/** Lists the steps whose text is "(known after apply)" on any host, sorted and in the form `CALL/STEP`. */
export function listHiddenFiles(plan: PlanJson | undefined): readonly string[] {
  const hidden = (plan?.resource_changes ?? []).filter(({ change }) => {
    const unknown = change.after_unknown as Readonly<Record<string, unknown>>;
    return textAttributes.some((name) => unknown[name] === true);
  });
  const steps = hidden.map(({ address }) => address.replace(/^module\.(\w+)\..*__(\w+)\[.*/, "$1/$2"));
  return [...new Set(steps)].sort();
}
