import type { KindContract } from "../kind-contract.ts";
import { invalidMaintenance, runsOnce } from "../shared-cases.ts";
import { contract as step } from "./wait-for.ts";

export const contract: KindContract = {
  type: "conn3x_wait_for_action",
  valid: step.valid,
  invalid: [...step.invalid, invalidMaintenance],
  life: [
    {
      prepare: (root) => `touch '${root}/there'`,
      settings: (root) => ({ path: `${root}/there`, timeout: 5, triggers: ["a"] }),
      known: "path",
      // This path never exists, so the edit would time out if it repeated the wait.
      edited: (root) => ({ path: `${root}/gone`, timeout: 5, triggers: ["a"] }),
      another: (root) => ({ path: `${root}/there`, timeout: 5, triggers: ["b"] }),
      anotherBy: "triggers",
      editedRunsNothing: true,
      staysWhenRemoved: true,
      isNeverRead: true,
    },
  ],
  leftOut: {
    proof: "the handler does not change the host",
    drift: runsOnce,
    vanish: "a handler has no object on the host (C10)",
  },
};
