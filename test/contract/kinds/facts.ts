import type { KindContract } from "../kind-contract.ts";
import { noIdentity } from "../shared-cases.ts";

export const contract: KindContract = {
  type: "conn3x_facts",
  notImported: "the step only reads facts",
  notRemoved: "the step only reads facts",
  valid: {},
  invalid: [[{ drift: { mode: "x" } }, "drift.mode"]],
  life: [{ settings: () => ({}), staysWhenRemoved: true }],
  leftOut: {
    proof: "the step does not change the host",
    drift: "facts have no desired state, so there is no drift to revert",
    vanish: "a host always has facts",
    edited: "the only settings are the drift block and the login",
    another: noIdentity,
  },
};
