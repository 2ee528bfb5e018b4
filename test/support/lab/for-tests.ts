/**
 * @module Helpers for test files in Vitest's `lab` project. They reserve hosts, and skip the tests if no lab is available.
 *
 * @example
 * const lab = labHosts(2);
 * describeLab("files", () => {
 *   test("creates a file", async () => {
 *     const [web1] = lab.hosts;
 *     …
 *     expect(await web1.must("cat /etc/motd")).toBe("hello\n");
 *   });
 * });
 */
import { afterAll, beforeAll, describe, inject } from "vitest";
import { acquireHosts, releaseHosts } from "./claims.ts";
import type { LabHost } from "./host.ts";
import { attachLab, type Lab } from "./lab.ts";
import { defaultProfile, type ProfileName, selectedProfile } from "./profiles.ts";

/**
 * The lab directory of each worker, or the reason why no lab is available. The global setup passes it to the workers.
 */
export type ProvidedLabs = { readonly directories: readonly string[] } | { readonly why: string };

declare module "vitest" {
  export interface ProvidedContext {
    lab: ProvidedLabs;
  }
}

const providedLabs: ProvidedLabs = inject("lab") ?? { why: "this vitest project has no lab" };

/** The zero-based index of this Vitest worker. */
const worker = Number(process.env.VITEST_POOL_ID) - 1;

/** The reason why lab tests are skipped in this run, or undefined if they run. */
const labUnavailable: string | undefined = "why" in providedLabs ? providedLabs.why : undefined;

/**
 * A `describe` that is skipped if no lab is available. With `CI=true`, the global setup fails the whole run instead.
 */
export const describeLab = describe.skipIf(labUnavailable !== undefined);

/** The time for preparing the hosts of a profile, which may include building its base image. */
const profileTimeoutMs = 1_200_000;

/** A tuple of `Count` hosts, so that `const [web1, web2] = lab.hosts` needs no checks for undefined. */
export type Hosts<Count extends number> = Count extends 1
  ? readonly [LabHost]
  : Count extends 2
    ? readonly [LabHost, LabHost]
    : Count extends 3
      ? readonly [LabHost, LabHost, LabHost]
      : readonly LabHost[];

export interface ReservedHosts<Count extends number> {
  /** This worker's lab. Test files must not shut it down. */
  readonly lab: Lab;
  /** The reserved hosts. They are only available inside tests and hooks. */
  readonly hosts: Hosts<Count>;
  /**
   * Replaces {@link hosts} with clean hosts of a profile during the enclosing `describe` block. The original hosts are
   * unchanged afterwards.
   */
  useProfile(profile: ProfileName): void;
}

/**
 * Reserves hosts for the tests of the enclosing file or `describe` block, and releases them afterwards. The hosts are
 * clean and accept logins. They are reset before another file uses them. `CONN3X_TEST_PROFILE` selects their profile.
 */
export function labHosts<const Count extends number>(count: Count): ReservedHosts<Count> {
  let claimed: readonly LabHost[] = [];
  const attached = (): Lab => {
    if ("why" in providedLabs) throw new Error(`no lab is available: ${providedLabs.why}`);
    return attachLab(providedLabs.directories[worker % providedLabs.directories.length]!);
  };
  beforeAll(
    async () => {
      if (labUnavailable === undefined) claimed = await acquireHosts(attached(), count, selectedProfile());
    },
    selectedProfile() === defaultProfile ? undefined : profileTimeoutMs,
  );
  afterAll(async () => {
    if (labUnavailable === undefined) await releaseHosts(attached(), claimed);
  });
  return {
    get lab() {
      return attached();
    },
    get hosts() {
      return claimed as unknown as Hosts<Count>;
    },
    useProfile(profile) {
      let original: readonly LabHost[] | undefined;
      beforeAll(async () => {
        [original, claimed] = [claimed, await acquireHosts(attached(), count, profile)];
      }, profileTimeoutMs);
      afterAll(async () => {
        if (original === undefined) return;
        const used = claimed;
        claimed = original;
        await Promise.all(used.map((host) => host.stop()));
        await releaseHosts(attached(), used);
      });
    },
  };
}
