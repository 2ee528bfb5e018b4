import { webService } from "../demo-units.ts";
import type { KindContract } from "../kind-contract.ts";
import { invalidMaintenance, runsOnce } from "../shared-cases.ts";

export const contract: KindContract = {
  type: "conn3x_service_action",
  valid: { name: "nginx", action: "reload" },
  invalid: [
    invalidMaintenance,
    [{ name: "a b" }, "name"],
    [{ action: "stop" }, "action"],
    [{ user_scope: "a b" }, "user_scope"],
    [{ timeout: 0 }, "timeout"],
  ],
  life: [
    {
      settings: () => ({ name: webService, action: "restart", triggers: ["a"] }),
      known: "name",
      edited: () => ({ name: webService, action: "reload", triggers: ["a"] }),
      another: () => ({ name: webService, action: "reload", triggers: ["b"] }),
      anotherBy: "triggers",
      editedRunsNothing: true,
      staysWhenRemoved: true,
      isNeverRead: true,
    },
  ],
  labLife: [
    {
      prepare: () => "systemctl start lab-web",
      settings: () => ({ name: "lab-web", action: "reload", triggers: ["a"] }),
      known: "name",
      edited: () => ({ name: "lab-web", action: "restart", triggers: ["a"] }),
      another: () => ({ name: "lab-web", action: "reload", triggers: ["b"] }),
      anotherBy: "triggers",
      staysWhenRemoved: true,
    },
  ],
  leftOut: {
    proof: "the service is in the same state before and after a restart",
    drift: runsOnce,
    vanish: "a handler has no object on the host (C10)",
  },
};
