/** @module Runs all tests for a contract case of a built-in kind: the lifecycle, holds, an import and killed runs. */

import { afterAll, test } from "vitest";
import { runsAnsible } from "../../../src/core/index.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { kinds } from "../../../src/resources/index.ts";
import type { ContractHost, ContractTestFixture } from "../../../src/sdk/testing/fixture.ts";
import { type ContractTestOptions, defineContractTests } from "../../../src/sdk/testing/lifecycle.ts";
import type { LifecycleCase } from "../../../src/sdk/testing/lifecycle-case.ts";
import { type CaseFixture, createCaseFixture } from "./case-fixture.ts";
import { defineHoldTests } from "./check-hold.ts";
import { checkImport } from "./check-import.ts";
import { checkKills } from "./check-kills.ts";

export interface FullSuiteOptions extends Pick<ContractTestOptions, "isRepeated" | "checksCore"> {
  /** Defines further tests for the first case of each kind that supports import. */
  readonly defineImportTests?: (subject: () => CaseFixture, type: string) => void;
}

/** Defines the lifecycle, hold, import and kill tests for the given cases. */
export function fullSuite(
  stage: () => ContractHost,
  cases: readonly LifecycleCase[],
  { defineImportTests, ...options }: FullSuiteOptions = {},
): void {
  const sessions = createSessionPool();
  afterAll(() => sessions.close());
  const defineExtraTests = ({ row, root }: ContractTestFixture): void => {
    const kind = kinds.get(row.type)!;
    const subject = () => createCaseFixture(stage(), sessions, row, root());
    const isFirst = row === cases.find(({ type }) => type === row.type);
    const isImported = kind.role === "step" && kind.import && isFirst;
    if (isImported) defineImportTests?.(subject, row.type);
    if (options.isRepeated?.(row)) return;
    if (kind.schema.blocks.drift) {
      if (row.drift) defineHoldTests(subject, "an edit", row.drift.script, !isFirst);
      // The edit already tests how the kind handles the second order. For a deletion, only the core differs.
      const isBrief = !isFirst || options.checksCore === false;
      if (row.vanish) defineHoldTests(subject, "a deletion", row.vanish, isBrief);
    }
    if (isImported)
      test("is imported without being replaced, and kept when it is removed unless it grants access", () =>
        checkImport(subject()));
    // The kills follow the writes of the session, which Ansible does not use.
    if (runsAnsible(row.type)) return;
    // This test repeats the life cycle once per write, which takes many minutes on the emulated virtual machine.
    test("completes or undoes a run that was killed after any write", { timeout: 1_200_000 }, () =>
      checkKills(subject()),
    );
  };
  defineContractTests(stage, cases, { ...options, defineExtraTests });
}
