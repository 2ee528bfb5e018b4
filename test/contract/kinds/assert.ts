import type { KindContract } from "../kind-contract.ts";
import { noIdentity } from "../shared-cases.ts";

export const contract: KindContract = {
  type: "conn3x_assert",
  notImported: "the step only checks a condition",
  notRemoved: "the step only checks a condition",
  valid: { condition: true },
  invalid: [[{ condition: null }, "condition"]],
  life: [
    {
      settings: () => ({ condition: true, message: "one" }),
      edited: () => ({ condition: true, message: "two" }),
      editedRunsNothing: true,
      staysWhenRemoved: true,
      needsNoHost: true,
    },
  ],
  leftOut: {
    proof: "the step does not change the host",
    drift: "the step does not read the host",
    vanish: "the step creates nothing",
    another: noIdentity,
  },
};
