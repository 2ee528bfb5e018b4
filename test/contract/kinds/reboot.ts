import type { KindContract } from "../kind-contract.ts";
import { noIdentity } from "../shared-cases.ts";

export const contract: KindContract = {
  type: "conn3x_reboot",
  notImported: "a reboot does not manage an object",
  notRemoved: "a reboot does not manage an object",
  valid: {},
  invalid: [[{ timeout: 0 }, "timeout"]],
  labLife: [
    {
      settings: () => ({ triggers: { config: "a" }, timeout: 60 }),
      known: "timeout",
      edited: () => ({ triggers: { config: "b" }, timeout: 60 }),
      editedBecause: "triggers",
      staysWhenRemoved: true,
    },
  ],
  leftOut: {
    proof: "editing the triggers only reboots the host again",
    drift: "an external reboot is not drift",
    vanish: "a reboot cannot be deleted",
    another: noIdentity,
  },
};
