/**
 * @module Loads the contracts of all kinds and collects their test cases. Adding a file to `kinds/` runs the whole
 * suite for a new kind.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { LifecycleCase } from "../../src/sdk/testing/lifecycle-case.ts";
import type { KindContract, OwnershipCase } from "./kind-contract.ts";

const folder = join(import.meta.dirname, "kinds");
const modules: readonly { readonly contract: KindContract }[] = await Promise.all(
  readdirSync(folder).map((name) => import(join(folder, name))),
);

/** The contracts of all kinds, keyed by resource type. */
export const contracts: ReadonlyMap<string, KindContract> = new Map(
  modules.map(({ contract }) => [contract.type, contract]),
);

const collectCases = <Row>(rows: (contract: KindContract) => readonly Row[] | undefined) =>
  [...contracts.values()].flatMap((contract) =>
    (rows(contract) ?? []).map((row) => ({ ...row, type: contract.type })),
  );

export const lifecycleCases: readonly LifecycleCase[] = collectCases(({ life }) => life);
export const labCases: readonly LifecycleCase[] = collectCases(({ labLife }) => labLife);
export const ownershipCases: readonly OwnershipCase[] = collectCases(({ owned }) => owned);
