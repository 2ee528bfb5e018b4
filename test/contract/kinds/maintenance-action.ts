import type { KindContract } from "../kind-contract.ts";
import { invalidMaintenance, noIdentity } from "../shared-cases.ts";

const stateOnly = "the record exists only in the state";

export const contract: KindContract = {
  type: "conn3x_maintenance_action",
  valid: { actions: ["balancer/ready"] },
  invalid: [invalidMaintenance],
  life: [
    {
      settings: () => ({ actions: ["balancer/ready"] }),
      edited: () => ({ actions: ["balancer/healthy", "balancer/ready"] }),
      editedRunsNothing: true,
      staysWhenRemoved: true,
      isNeverRead: true,
      needsNoHost: true,
    },
  ],
  leftOut: { proof: stateOnly, drift: stateOnly, vanish: stateOnly, another: noIdentity },
};
