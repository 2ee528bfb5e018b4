import { expect, test } from "vitest";
import { decideRemoval, leavesObject, type RemovalEvidence } from "./decide-removal.ts";

/** A file that Conn3x created, and whose step was deleted. */
const file: RemovalEvidence = {
  cause: "undeclared",
  hasObject: true,
  onRemove: undefined,
  keepsByDefault: false,
  created: "object",
  declaresAccess: false,
};
const adopted = { created: "nothing" } as const;
const key = { declaresAccess: true };
const grants = { declaresGrants: true };
const account = { declaresAccess: true, keepsByDefault: true };
const modified = { facts: { isModified: true } };
const packaged = { facts: { package: "nginx" } };
const forced = { onRemove: "delete" } as const;

const cases: readonly (readonly [string, string, Partial<RemovalEvidence>])[] = [
  ["a created file", "delete created", {}],
  ["a created file in a destroy", "delete created", { cause: "released" }],
  ["the created parts of an adopted object", "delete created", { created: "parts" }],
  ["an adopted file", "keep there_before", adopted],
  ["an adopted file with delete", "delete on_remove", { ...adopted, ...forced }],
  ["a command", "keep no_object", { hasObject: false }],
  ["a file with keep", "keep on_remove", { onRemove: "keep" }],
  ["a package", "keep default", { keepsByDefault: true }],
  ["a package with delete", "delete on_remove", { keepsByDefault: true, ...forced }],
  ["a file under a live condition", "keep default", { cause: "live_condition" }],
  ["a file of a package", "keep packaged", packaged],
  ["a file of a package with delete", "delete on_remove", { ...packaged, ...forced }],
  ["a modified file", "keep modified", modified],
  ["a modified file with delete", "delete on_remove", { ...modified, ...forced }],
  ["a file in a kept module", "keep module_kept", { cause: "module_kept", ...forced }],
  ["a file on a lost host", "keep host_gone", { cause: "host_gone", ...forced }],
  ["a shared file with delete", "keep shared", { claimant: "shared", ...forced }],
  ["a shared file with keep", "keep shared", { claimant: "shared", onRemove: "keep" }],
  ["a shared file on a forgotten host", "keep host_removed", { claimant: "shared", cause: "host_removed" }],
  ["a created key", "revoke created", key],
  ["a created key in a destroy", "delete created", { ...key, cause: "released" }],
  ["an adopted key", "revoke adopted", { ...key, ...adopted }],
  ["an adopted key with delete", "revoke created", { ...key, ...adopted, ...forced }],
  ["an adopted key with keep", "keep on_remove", { ...key, ...adopted, onRemove: "keep" }],
  ["an adopted key in a destroy", "keep there_before", { ...key, ...adopted, cause: "released" }],
  ["a key under a live condition", "keep default", { ...key, cause: "live_condition" }],
  ["a shared key", "keep shared", { ...key, claimant: "shared", hasUnclaimedParts: true }],
  ["a modified file with grants", "revoke adopted", { ...key, ...modified }],
  ["a package's file with grants", "revoke adopted", { ...key, ...packaged }],
  ["a created file with grants", "revoke created", grants],
  ["an adopted file with grants", "revoke grants", { ...grants, ...adopted }],
  ["a modified file that stays without its grants", "revoke grants", { ...grants, ...modified }],
  ["a package's file that stays without its grants", "revoke grants", { ...grants, ...packaged }],
  ["an adopted file with grants and delete", "revoke created", { ...grants, ...adopted, ...forced }],
  ["an adopted file with grants and keep", "keep on_remove", { ...grants, ...adopted, onRemove: "keep" }],
  [
    "an adopted file with grants in a destroy",
    "keep there_before",
    { ...grants, ...adopted, cause: "released" },
  ],
  [
    "a modified file with grants in a destroy",
    "keep modified",
    { ...grants, ...modified, cause: "released" },
  ],
  ["an account", "revoke account", account],
  ["an account with delete", "revoke created", { ...account, ...forced }],
  ["an account in a destroy", "keep default", { ...account, cause: "released" }],
  ["an account without access", "keep default", { ...account, facts: { needsNoOperation: true } }],
  ["a shared account", "keep shared", { ...account, claimant: "shared" }],
  ["a partly shared account", "revoke account", { ...account, claimant: "shared", hasUnclaimedParts: true }],
];

test.each(cases)("%s: %s", (_, expected, evidence) => {
  const { outcome, reason } = decideRemoval({ ...file, ...evidence });
  expect(`${outcome} ${reason}`).toBe(expected);
});

test("a revocation leaves an account on its host, but not a key", () => {
  expect(leavesObject(decideRemoval({ ...file, ...account }))).toBe(true);
  expect(leavesObject(decideRemoval({ ...file, ...key }))).toBe(false);
});
