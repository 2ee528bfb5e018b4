/** @module Builds the contracts of kinds that manage a part of a file. */
import type { PlainObject } from "../../src/values/plain-data.ts";
import type { KindContract } from "./kind-contract.ts";

export const labTest = "kinds/file-kinds.test.ts";

export const invalidPaths: KindContract["invalid"] = [
  [{ path: "relative" }, "path"],
  [{ path: "~/.profile" }, "path"],
  [{ drift: { mode: "x" } }, "drift.mode"],
];

export const invalidOwners: KindContract["invalid"] = [
  [{ owner: "" }, "owner"],
  [{ group: "" }, "group"],
  [{ on_remove: "x" }, "on_remove"],
];

interface FilePartOptions {
  readonly kind: string;
  /** The settings other than `path` that identify the part. `otherIdentity` has a second value for each of them. */
  readonly identity: PlainObject;
  readonly otherIdentity: PlainObject;
  /** Returns the alternative settings that store `word` in the part. Tests that need only one setting use the first. */
  readonly holding: (word: string) => PlainObject;
  /** The content of a complete file in which the part contains the word `first`. */
  readonly text: string;
  readonly invalid: KindContract["invalid"];
}

export function partContract({
  kind,
  identity,
  otherIdentity,
  holding,
  text,
  invalid,
}: FilePartOptions): KindContract {
  const names = Object.keys(holding(""));
  const settings = (root: string, word = "first", name = names[0]!) => ({
    path: `${root}/conf`,
    ...identity,
    [name]: holding(word)[name]!,
    create: true,
  });
  const write = (word: string) => (root: string) =>
    `printf %s '${text.replace("first", word)}' >'${root}/conf'`;
  const isWritten = (word: string) => (root: string) =>
    `printf %s '${text.replace("first", word)}' | cmp - '${root}/conf'`;
  const theirs = { byHand: write("theirs"), theirs: isWritten("theirs"), beside: { backup: true } };
  return {
    type: `conn3x_${kind}`,
    labTest,
    valid: settings("/a"),
    invalid: [
      ...invalid,
      ...invalidPaths,
      [{ [names[0]!]: null }, names[0]!],
      ...["state", "validate", "on_remove", "create_mode", "create_owner", "create_group"].map(
        (name) => [{ [name]: ":" }, name] as const,
      ),
    ],
    labLife: [
      {
        settings: (root) => settings(root),
        known: "path",
        edited: (root) => settings(root, "second"),
        another: (root) => ({ ...settings(root, "second"), path: `${root}/other` }),
        otherIdentities: otherIdentity,
        drift: { script: write("theirs"), paths: [names[0]!] },
        proof: isWritten("first"),
        vanish: (root) => `rm -f '${root}/conf'`,
      },
    ],
    owned: [
      ...names.map((setting) => ({
        setting,
        settings: (root: string) => settings(root, "first", setting),
        ...theirs,
      })),
      {
        setting: "state",
        settings: (root) => ({ path: `${root}/conf`, ...identity, state: "absent" }),
        ...theirs,
      },
    ],
  };
}

export const valueContract = (kind: string, text: string): KindContract =>
  partContract({
    kind,
    identity: { key: ["log", "level"] },
    otherIdentity: { key: ["log", "file"] },
    holding: (value) => ({ value }),
    text,
    invalid: [[{ key: [] }, "key"]],
  });
