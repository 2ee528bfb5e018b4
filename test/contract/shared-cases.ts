/** @module Test cases and exemption reasons that the contracts of several kinds share. */
import type { PlainObject } from "../../src/values/plain-data.ts";
import type { KindContract, OwnershipCase } from "./kind-contract.ts";

export const noIdentity = "the kind has no identity settings, so every edit updates the same instance";
export const runsOnce = "the kind only runs an action and has no state on the host that could drift";

export const invalidCommands: readonly [PlainObject, string][] = [
  [{ run: "" }, "run"],
  [{ run: null, script: "" }, "script"],
  [{ run: null, script: "x", interpreter: [] }, "interpreter"],
  [{ environment: { "A=B": "x" } }, "environment"],
  [{ secret_environment: { "": "x" } }, "secret_environment"],
  [{ cwd: "relative" }, "cwd"],
  [{ user: "" }, "user"],
  [{ success_codes: [256] }, "success_codes"],
  [{ timeout: 0 }, "timeout"],
  [{ run: null }, "run"],
  [{ run: null, argv: [] }, "argv"],
  [{ script: "x" }, "script"],
  [{ interpreter: ["perl"] }, "interpreter"],
  [{ run: null, script: "x", interpreter: ["sh"], stdin: "y" }, "stdin"],
];

/** Returns the ownership cases for the mode, owner and group of the path `name` below the test directory. */
export function metadataOwnershipCases(
  settings: (root: string) => PlainObject,
  name: string,
  beside: PlainObject,
  done: ((path: string) => string) | undefined,
): readonly Omit<OwnershipCase, "type">[] {
  const at = (root: string) => `${root}/${name}`;
  const proof = done === undefined ? {} : { done: (root: string) => done(at(root)) };
  const row = (setting: string, byHand: (path: string) => string, theirs: (path: string) => string) => ({
    setting,
    settings: (root: string) => (setting === "mode" ? settings(root) : { ...settings(root), [setting]: "0" }),
    needsRoot: setting !== "mode",
    byHand: (root: string) => byHand(at(root)),
    theirs: (root: string) => theirs(at(root)),
    beside,
    ...proof,
  });
  return [
    row(
      "mode",
      (path) => `chmod 0711 '${path}'`,
      (path) => `[ "$(stat -c %a '${path}')" = 711 ]`,
    ),
    row(
      "owner",
      (path) => `chown 4321 '${path}'`,
      (path) => `[ "$(stat -c %u '${path}')" = 4321 ]`,
    ),
    row(
      "group",
      (path) => `chgrp 4321 '${path}'`,
      (path) => `[ "$(stat -c %g '${path}')" = 4321 ]`,
    ),
  ];
}

/** An invalid value for the `maintenance` setting, which every handler kind has. */
export const invalidMaintenance = [{ maintenance: { phase: "during" } }, "maintenance"] as const;

/** The invalid values of the settings that protect a change of the network. */
export const invalidRollbacks: KindContract["invalid"] = [
  [{ rollback_timeout: 4 }, "rollback_timeout"],
  [{ new_address: "192.0.2.5/24" }, "new_address"],
];
