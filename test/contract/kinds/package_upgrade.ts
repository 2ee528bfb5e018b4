import type { KindContract } from "../kind-contract.ts";
import { noIdentity } from "../shared-cases.ts";

const downgrade = () => "apt-get -y --allow-downgrades install conn3x-lib=1.0";

export const contract: KindContract = {
  type: "conn3x_package_upgrade",
  notImported: "an upgrade does not manage an object",
  notRemoved: "an upgrade cannot be undone",
  valid: {},
  invalid: [
    [{ exclude: ["a b"] }, "exclude"],
    [{ allow_removal: ["a b"] }, "allow_removal"],
    [{ cache_valid_time: -1 }, "cache_valid_time"],
    [{ lock_timeout: -1 }, "lock_timeout"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      prepare: () =>
        "apt-mark unhold conn3x-demo; apt-get -y purge conn3x-demo; apt-get -y --allow-downgrades install conn3x-lib=1.0",
      settings: () => ({ exclude: ["other"], update_cache: false }),
      known: "exclude",
      edited: () => ({ exclude: ["other", "another"], update_cache: false }),
      drift: { script: downgrade, paths: ["pending_changes[0]"] },
      staysWhenRemoved: true,
    },
  ],
  leftOut: {
    proof: "an edit does not undo an upgrade",
    vanish: "an upgrade cannot be deleted",
    another: noIdentity,
  },
};
