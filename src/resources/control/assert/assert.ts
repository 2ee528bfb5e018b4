/**
 * @module `conn3x_assert`: stops a host on which a condition does not hold.
 *
 * Faults of its peers that it avoids: any text that is not empty counts as true (here the condition is a boolean); one unfit
 * host ends the run for all, as a `precondition` does.
 *
 * Reported in grafana/grafana-ansible-collection#398.
 */

import type { Plain } from "../../../values/plain.ts";
import { bool, string } from "../../../values/schema/schema.ts";
import type { StepKind } from "../../framework/kind.ts";
import { nothingToRead } from "../../framework/nothing-to-read.ts";
import { hostResource } from "../../framework/settings.ts";

const schema = hostResource(
  "Stops a host on which a condition does not hold. The plan warns of it; the apply fails there at this step, leaves out the later ones, and goes on with other hosts.",
  {
    condition: bool({
      required: true,
      describe: "What has to be true: of facts, variables, or results of earlier steps.",
    }),
    message: string({ optional: true, hostEffect: false, describe: "What is reported where it is false." }),
  },
);

const reported = (message: Plain | undefined): string =>
  typeof message === "string" ? message : "The condition is false.";

export const assertKind: StepKind<null, null> = {
  role: "step",
  name: "assert",
  type: "conn3x_assert",
  example: `step "enough_memory" {
  assert {
    condition = host.facts.memory_mib >= 2048
    message   = "The database needs 2 GiB of memory."
  }
}`,
  schema,
  id: { from: [], of: () => "assert" },
  title: ({ condition }) => (condition === false ? "fails" : ""),
  plan(diff) {
    if (diff.get("condition") === false)
      diff.warn(
        "condition",
        "assertion-will-fail",
        "Assertion will stop the host",
        reported(diff.get("message")),
      );
  },
  facts: nothingToRead,
  observe: (_, object) => object,
  operate: ({ condition, message }) =>
    condition === true
      ? []
      : [{ do: "refuse", code: "assertion-failed", summary: "Assertion failed", detail: reported(message) }],
  remove: () => [],
};
