/**
 * Checks that the contract suite covers every kind. If a kind's cases omit a lifecycle check, its contract must give
 * the reason.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { decideStoredRemoval } from "../../src/core/objects/object-removal.ts";
import { noPrivateData } from "../../src/core/stored/private-data.ts";
import { ownObject } from "../../src/model/created-keys.ts";
import { kinds } from "../../src/resources/index.ts";
import type { LifecycleCase } from "../../src/sdk/testing/lifecycle-case.ts";
import type { LifecycleCheck } from "./kind-contract.ts";
import { contracts, labCases, lifecycleCases } from "./kinds.ts";

const rows: readonly LifecycleCase[] = [...lifecycleCases, ...labCases];
const parts: readonly LifecycleCheck[] = ["proof", "drift", "vanish", "edited", "another"];

describe.each([...kinds.keys()])("%s", (type) => {
  const own = rows.filter((row) => row.type === type);

  test("has a lifecycle case", () => expect(own).not.toEqual([]));

  test("has a test file that runs its cases on a lab host", () => {
    const { labTest = "contract.test.ts" } = contracts.get(type)!;
    expect(readFileSync(join(import.meta.dirname, "../e2e", labTest), "utf8")).toContain("labContractSuite(");
  });

  test.each(parts)("has a case with %s, or a reason for omitting it", (part) => {
    const reason = contracts.get(type)?.leftOut?.[part];
    expect(own.some((row) => row[part] !== undefined)).toBe(reason === undefined);
  });

  test("has a case that changes an identity setting, if the kind has any", () => {
    const { attributes } = kinds.get(type)!.schema;
    const identities = Object.keys(attributes).filter((name) => attributes[name]!.identity);
    const changed = own
      .filter(({ another }) => another !== undefined)
      .flatMap((row) => [row.anotherBy ?? row.known, ...Object.keys(row.otherIdentities ?? {})]);
    // The core treats all identity settings alike, so testing one of them is enough.
    if (identities.length > 0) expect(identities.filter((name) => changed.includes(name))).not.toEqual([]);
  });
});

describe.each([...kinds.values()].filter((kind) => kind.role === "step"))("the step $type", (kind) => {
  const contract = contracts.get(kind.type);

  test("supports import, or has a reason in `notImported`", () => {
    expect(kind.import === undefined).toBe(contract?.notImported !== undefined);
  });

  test("supports removal, or has a reason in `notRemoved`", () => {
    const unset = Object.fromEntries(Object.keys(kind.schema.attributes).map((name) => [name, null]));
    const { reason } = decideStoredRemoval(kind, unset, { ...noPrivateData, created: [ownObject] });
    expect(reason === "no_object").toBe(contract?.notRemoved !== undefined);
  });
});
