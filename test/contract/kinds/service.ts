import type { PlainObject } from "../../../src/values/plain-data.ts";
import { webService, workerService } from "../demo-units.ts";
import type { KindContract } from "../kind-contract.ts";

const service = (): PlainObject => ({ name: webService, running: true, enabled: true, masked: false });
const units = (root: string): string => `${root}/../run/units/${webService}.service`;

export const contract: KindContract = {
  type: "conn3x_service",
  valid: { name: "nginx", running: true },
  invalid: [
    [{ user_scope: "a b" }, "user_scope"],
    [{ name: "a b" }, "name"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
    [{ masked: true, running: true }, "masked"],
  ],
  life: [
    {
      title: "of a unit",
      settings: () => ({ name: webService, running: true, enabled: true }),
      known: "name",
      edited: () => ({ name: webService, running: false, enabled: true }),
      another: () => ({ name: workerService, running: true }),
      drift: {
        script: (root) => `rm '${root}/../run/units/${webService}.service/active'`,
        paths: ["running"],
      },
      proof: (root) => `[ -e '${root}/../run/units/${webService}.service/active' ]`,
      staysWhenRemoved: true,
    },
  ],
  labLife: [
    {
      settings: () => ({ name: "lab-worker", running: true, enabled: true }),
      known: "name",
      edited: () => ({ name: "lab-worker", running: false, enabled: true }),
      drift: {
        script: () => "systemctl stop lab-worker && systemctl disable lab-worker",
        paths: ["running", "enabled"],
      },
      proof: () => "systemctl is-active lab-worker && systemctl is-enabled lab-worker",
      staysWhenRemoved: true,
    },
  ],
  owned: [
    {
      setting: "running",
      settings: service,
      byHand: (root) => `rm '${units(root)}/active'`,
      theirs: (root) => `[ ! -e '${units(root)}/active' ]`,
      beside: { enabled: false },
      done: (root) => `[ ! -e '${units(root)}/enabled' ]`,
    },
    {
      setting: "enabled",
      settings: service,
      byHand: (root) => `rm '${units(root)}/enabled'`,
      theirs: (root) => `[ ! -e '${units(root)}/enabled' ]`,
      beside: { running: false },
      done: (root) => `[ ! -e '${units(root)}/active' ]`,
    },
    {
      setting: "masked",
      settings: () => ({ ...service(), enabled: null }),
      byHand: (root) => `: >'${units(root)}/masked'`,
      theirs: (root) => `[ -e '${units(root)}/masked' ]`,
      beside: { running: false },
      done: (root) => `[ ! -e '${units(root)}/active' ]`,
    },
  ],
  leftOut: { vanish: "the step cannot create a unit, so a missing unit is an error" },
};
