/** @module Sets up the host, provider and settings that are shared by all lifecycle tests for one test case. */

import { beforeAll, expect } from "vitest";
import { withDefaults } from "../../resources/framework/hook-requests.ts";
import { soleOwnership } from "../../resources/framework/ownership.ts";
import { kinds } from "../../resources/index.ts";
import type { ChangeReasonKind, Decision } from "../../revision/plan-decision.ts";
import { type PlainObject, toPlain } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";
import { createDriver, type ProviderUnderTest, type StoredInstance } from "./engine-simulator.ts";
import type { LifecycleCase } from "./lifecycle-case.ts";

/** A test host. Its shell access lets tests inspect and modify it without going through the provider. */
export interface ContractHost {
  /** The settings of the `ssh` block that connects to the host. */
  readonly ssh: PlainObject;
  /** Runs a POSIX shell script on the host and returns its exit status. */
  readonly shell: (script: string) => Promise<number>;
  /** Creates an empty directory on the host for one test case and returns its absolute path. */
  readonly makeRoot: () => Promise<string>;
}

export const getAttribute = (value: Value, name: string) =>
  toPlain((value.data as ReadonlyMap<string, Value>).get(name)!);

export type ContractTestFixture = ReturnType<typeof createFixture>;

/**
 * Creates the fixture for a test case. Call this function inside `describe`, because it registers a hook that prepares
 * the host. The fixture's functions work only inside tests.
 */
export function createFixture(
  row: LifecycleCase,
  stage: () => ContractHost,
  provider: () => ProviderUnderTest,
) {
  let root: string;
  beforeAll(async () => {
    root = await stage().makeRoot();
    expect(await stage().shell(row.prepare?.(root) ?? "true")).toBe(0);
  });
  const settings = (): PlainObject => ({ ...row.settings(root), ssh: stage().ssh });
  const driver = () => createDriver(provider(), row.type);
  return {
    row,
    stage,
    provider,
    settings,
    driver,
    root: () => root,
    edited: (): PlainObject => ({ ...row.edited?.(root), ssh: stage().ssh }),
    created: () => driver().apply(undefined, settings()),
    provable: row.proof !== undefined,
    /**
     * Runs the test case's verification script (`proof`) on the host and returns whether it succeeded. Returns false if
     * the test case does not define the script.
     */
    isProven: async () => row.proof !== undefined && (await stage().shell(row.proof(root))) === 0,
    /** Checks whether removing an instance revokes its access, even if its object was adopted or is kept by default. */
    isRevoked: ({ state }: StoredInstance): boolean => {
      const kind = kinds.get(row.type);
      if (kind?.role !== "step") return false;
      const prior = withDefaults(kind, toPlain(state) as PlainObject);
      return kind.removal?.revokes?.({ prior, ownership: soleOwnership }) === true;
    },
    expectReason: ({ reasons }: Decision, kind: ChangeReasonKind): void => {
      if (provider().givesReasons) expect(reasons).toMatchObject([{ kind }]);
    },
  };
}
