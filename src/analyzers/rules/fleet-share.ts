/** @module The `fleet-share` rule reports plans that change more than a configured percentage of all hosts. */
import { maxValue, message, minValue, number, optional, pipe } from "valibot";
import { getHostName, getKindName } from "./instance-helpers.ts";
import type { BuiltInRule } from "./rule.ts";

const changingEffects = ["new", "taken_over", "updated", "replaced", "removed", "runs"];
const readOnlyKinds = [
  "facts",
  "custom_facts",
  "assert",
  "wait_for",
  "stat",
  "find",
  "getent",
  "read_file",
  "query",
];
const defaultPercent = 50;

export const fleetShare: BuiltInRule = {
  id: "fleet-share",
  description: "Plan changes too many hosts",
  severity: "error",
  needsPlan: true,
  help:
    `This rule reports a plan that changes too large a percentage of the configured hosts. Set the limit with \`max_changed_percent\` in the \`analyzer\` block (default ${defaultPercent}). ` +
    "A change to a single host is always accepted. Use `-limit` to apply the change in stages, or add `allow_findings` to a step that is safe to change everywhere. " +
    "If you set the limit from a variable, you can raise it temporarily for the initial apply or a destroy run.",
  settings: () => ({
    max_changed_percent: message(
      optional(pipe(number(), minValue(0), maxValue(100))),
      "a number from 0 to 100",
    ),
  }),
  *analyze({ resource_changes, conn3x }, { max_changed_percent: limit = defaultPercent }) {
    const changing = resource_changes.filter(
      (one) =>
        changingEffects.includes(one.conn3x.effect) &&
        !readOnlyKinds.includes(getKindName(one)) &&
        !one.conn3x.allowed.includes("rollout/fleet-share"),
    );
    const { size } = new Set(changing.flatMap((resource) => getHostName(resource) ?? []));
    if (size > 1 && size * 100 > Number(limit) * conn3x.hosts)
      yield {
        message: `The plan changes ${size} of ${conn3x.hosts} hosts, which exceeds the limit of ${limit}%. Use -limit to apply it in stages, or raise max_changed_percent.`,
      };
  },
};
