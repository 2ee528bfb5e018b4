import type { LifecycleCase } from "../../src/sdk/testing/lifecycle-case.ts";
import type { KindContract } from "./kind-contract.ts";
import { noIdentity } from "./shared-cases.ts";

/** Completes the contract of a read, such as `stat`, which has no object on the host. */
export const defineReadContract = (
  contract: Pick<KindContract, "type" | "valid" | "invalid">,
  life: Pick<LifecycleCase, "prepare" | "settings"> & Required<Pick<LifecycleCase, "edited">>,
): KindContract => ({
  ...contract,
  notImported: "the step only reads the host",
  notRemoved: "the step only reads the host",
  life: [{ ...life, staysWhenRemoved: true, hasNoRevision: true }],
  leftOut: {
    proof: "the step does not change the host",
    drift: "a result has no desired state, so there is no drift to revert",
    vanish: "the step creates nothing",
    another: noIdentity,
  },
});
