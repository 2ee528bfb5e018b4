/**
 * @module What the contract tests of one case share: the host, the provider and the case's settings.
 */
import { beforeAll, expect } from "vitest";
import type { Decision, ReasonKind } from "../../revision/decision.ts";
import { type PlainObject, toPlain } from "../../values/plain.ts";
import type { Value } from "../../values/value.ts";
import { type ContractProvider, createDriver } from "./harness.ts";
import type { LifeCase } from "./life-case.ts";

/** A host that the suite may use, and somebody independent of the product who can look at it. */
export interface Stage {
  /** Settings of the `ssh` block that reach it. */
  readonly ssh: PlainObject;
  /** Runs POSIX sh there. @returns its exit status */
  readonly shell: (script: string) => Promise<number>;
  /** Makes an empty directory there, of the test's own. @returns its absolute path */
  readonly makeRoot: () => Promise<string>;
}

export const field = (value: Value, name: string) =>
  toPlain((value.data as ReadonlyMap<string, Value>).get(name)!);

export type Fixture = ReturnType<typeof createFixture>;

/** Call it inside `describe`: it adds the hook that prepares the host. Its functions work in tests only. */
export function createFixture(row: LifeCase, stage: () => Stage, provider: () => ContractProvider) {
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
    /** Whether the host shows the object; a kind that changes nothing there is never seen. */
    isProven: async () => row.proof !== undefined && (await stage().shell(row.proof(root))) === 0,
    expectReason: ({ reasons }: Decision, kind: ReasonKind): void => {
      if (provider().givesReasons) expect(reasons).toMatchObject([{ kind }]);
    },
  };
}
