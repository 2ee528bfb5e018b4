/**
 * The tables leave out no kind: a part of the suite that none of a kind's rows has is named in its contract, with the reason why it
 * does not apply.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { getKeepReason } from "../../src/core/objects/removes-object.ts";
import { noPrivateData } from "../../src/core/stored/private-data.ts";
import { kinds } from "../../src/resources/index.ts";
import type { LifecycleCase } from "../../src/sdk/testing/lifecycle-case.ts";
import type { LifePart } from "./kind-contract.ts";
import { contracts, labCases, lifeCases } from "./kinds.ts";

const rows: readonly LifecycleCase[] = [...lifeCases, ...labCases];
const parts: readonly LifePart[] = ["proof", "drift", "vanish", "edited", "another"];

describe.each([...kinds.keys()])("%s", (type) => {
  const own = rows.filter((row) => row.type === type);

  test("has a row", () => expect(own).not.toEqual([]));

  test("has a file that runs its rows on a lab host", () => {
    const { labTest = "contract.test.ts" } = contracts.get(type)!;
    expect(readFileSync(join(import.meta.dirname, "../e2e", labTest), "utf8")).toContain("labContractSuite(");
  });

  test.each(parts)("has %s in one, or a reason why not", (part) => {
    const reason = contracts.get(type)?.leftOut?.[part];
    expect(own.some((row) => row[part] !== undefined)).toBe(reason === undefined);
  });

  test("what has an identity becomes another object", () => {
    const { attributes } = kinds.get(type)!.schema;
    const identities = Object.keys(attributes).filter((name) => attributes[name]!.identity);
    const changed = own
      .filter(({ another }) => another !== undefined)
      .flatMap((row) => [row.anotherBy ?? row.known, ...Object.keys(row.otherIdentities ?? {})]);
    // The core treats all parts of an identity alike: one of them stands for the others.
    if (identities.length > 0) expect(identities.filter((name) => changed.includes(name))).not.toEqual([]);
  });
});

describe.each([...kinds.values()].filter((kind) => kind.role === "step"))("the step $type", (kind) => {
  const contract = contracts.get(kind.type);

  test("has `imported`, or its contract says why not in `notImported`", () => {
    expect(kind.imported === undefined).toBe(contract?.notImported !== undefined);
  });

  test("has an object to remove, or its contract says why not in `notRemoved`", () => {
    const unset = Object.fromEntries(Object.keys(kind.schema.attributes).map((name) => [name, null]));
    const kept = getKeepReason(kind, unset, { ...noPrivateData, existedBefore: false });
    expect(kept === "no_object").toBe(contract?.notRemoved !== undefined);
  });
});
