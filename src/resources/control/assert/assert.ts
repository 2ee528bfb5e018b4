/**
 * @module The `conn3x_assert` step, which stops the run on each host where a condition is false.
 *
 * It avoids these problems of similar tools:
 * - Any non-empty string counts as true. Here, the condition must be a boolean.
 * - A failure on one host ends the run for all hosts, as with a `precondition`.
 *
 * See grafana/grafana-ansible-collection#398.
 */

import { bool, defineStep, definiteValue, emptyQuery, string, Unknown } from "../../framework/index.ts";

const assertSettings = {
  condition: bool({
    required: true,
    description:
      "The condition that must be true. It can refer to facts, variables and the results of earlier steps.",
  }),
  message: string({
    optional: true,
    hostEffect: false,
    description: "The error message if the condition is false.",
  }),
};

const defaultMessage = "The condition is false.";

export const assertKind = defineStep({
  name: "assert",
  description:
    "Checks a condition on each host. If it is false, the plan warns, and the apply stops that host at this step. Other hosts continue.",
  example: `step "enough_memory" {
  assert {
    condition = host.facts.memory_mib >= 2048
    message   = "The database needs 2 GiB of memory."
  }
}`,
  settings: assertSettings,
  occupies: { id: { from: [], format: () => "assert" }, reach: "paths" },
  read: { query: emptyQuery, values: () => ({}) },
  plan: {
    modify({ diff }) {
      // The cast gives access to `when`, which is added to every resource type.
      const maySkip =
        (diff as unknown as { config(name: "when"): unknown }).config("when") instanceof Unknown;
      if (diff.get("condition") !== false || maySkip) return;
      const detail = definiteValue(diff.get("message")) ?? defaultMessage;
      diff.warn("condition", "assertion-will-fail", "Assertion will fail", detail);
    },
  },
  apply: ({ desired: { condition, message } }) =>
    condition
      ? []
      : [
          {
            do: "refuse",
            code: "assertion-failed",
            summary: "Assertion failed",
            detail: message ?? defaultMessage,
          },
        ],
  display: { title: ({ settings }) => (settings.condition === false ? "fails" : "") },
});
