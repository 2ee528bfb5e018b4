/** @module Defines claims, with which a step describes its relation to its host. */
import { getProperty, isPathKey, type Key, pathKey, startsWithPath } from "./key.ts";

/**
 * The relation between a step and a key.
 *
 * - `sets`: the step creates the key, and reverts any other value.
 * - `delivers`: the same, except that a later step may override it.
 * - `creates-if-missing`: the step creates the key for the sake of another one, such as the file that holds a line.
 * - `needs`: the step does not change the key, but fails without it.
 * - `forbids`: the step deletes the key and everything below it.
 */
export type Role = "sets" | "delivers" | "creates-if-missing" | "needs" | "forbids";

/** A requirement of one step for one place on its host. */
export interface Claim {
  readonly key: Key;
  /** The key before symbolic links were resolved, if it differs. Conn3x sets it. */
  readonly configuredKey?: Key | undefined;
  readonly role: Role;
  /** The required value in a normal form. If it is omitted, any value will do. Messages never show it. */
  readonly value?: string | undefined;
  /** Tests the value of another claim, if several values satisfy the step, as they do for the mode `g+w`. */
  readonly accepts?: ((value: string, other: Claim) => boolean) | undefined;
  /**
   * Extends the claim below its object. With `exclusive`, only the keys that the same step claims may exist there. With
   * `recursive`, the claim also holds for every object there, or for the same property of each of them.
   */
  readonly scope?: "exclusive" | "recursive" | undefined;
  /** Selects the keys to which `scope` does not extend. */
  readonly except?: ((key: Key) => boolean) | undefined;
  /**
   * For a part of a file that no key describes, such as the match of a regular expression, returns the content of the
   * file with the part in effect. It returns undefined if the step would refuse that content. For the property `content`,
   * it returns the whole content, or undefined if the step tolerates no edit.
   */
  readonly edit?: ((content: Buffer) => Buffer | undefined) | undefined;
  /** Returns the step's own error if `edit` refuses the content only for the position that the part would have in it. */
  readonly checkPosition?: ((content: Buffer) => PositionProblem | undefined) | undefined;
  /** Returns the content of the file after the step's removal, or undefined if that would be refused. Conn3x sets it. */
  readonly undo?: ((content: Buffer) => Buffer | undefined) | undefined;
  /** Whether the key names the step's own object, as its ID does. The object is kept while another step claims it. */
  readonly identifies?: boolean | undefined;
  /**
   * Set if a change of the step deletes keys below this one, so that it must spare those that other steps claim.
   *
   * - `parts`: it deletes them one by one, like the keys in an `authorized_keys` file. If the claims on those parts
   *   report `exists`, `delete` also runs for an adopted object, and must then delete only the created parts.
   * - `data`: it deletes all or none of them, like the files in a home directory.
   */
  readonly owns?: "parts" | "data" | undefined;
  /** The paths that the step puts below this directory. There can be many thousands, so their claims are built on demand. */
  readonly entries?: Entries | undefined;
  /** Whether the step's claims on this path apply to the target if the path is a symbolic link. */
  readonly followsLinks?: boolean | undefined;
  /** Whether the step establishes the claim but does not restore it, as when drift is ignored. It then conflicts with nothing. */
  readonly isInitialOnly?: boolean | undefined;
  /** Whether the key is on the host now. It is undefined if the host was not read. A missing key is recorded as created. */
  readonly exists?: boolean | undefined;
  /** The setting that a diagnostic points to. The claim is not enforced if that setting is externally managed. */
  readonly setting: string;
  /** Sentences that replace the general advice in the error for a conflict. They must not quote a setting's value. */
  readonly remedy?: string | undefined;
}

/** The entries of a directory, named by their relative paths. */
export interface Entries {
  readonly list: () => readonly string[];
  /** Returns the claims on one entry, whose key is given, or an empty list if there is no such entry. */
  readonly claim: (name: string, key: Key) => readonly Claim[];
}

/** Returns the claims on the entries of a claimed directory whose names start with a prefix. */
export const expandEntries = ({ key, entries }: Claim, prefix = ""): readonly Claim[] =>
  (entries?.list() ?? []).flatMap((name) =>
    name.startsWith(prefix) ? entries!.claim(name, [...key, ...pathKey(name).slice(1)]) : [],
  );

/** Returns the key of a claim as its kind has spelled it. */
export const getConfiguredKey = ({ key, configuredKey }: Claim): Key => configuredKey ?? key;

/** Checks whether a claim is the one that a step's ID implies, as opposed to one that its kind declares. */
export const isIdClaim = ({ setting }: Claim): boolean => setting === "id";

/** Checks whether a claim is about a whole object, and neither about a property nor about a part of a file. */
export const isOnObject = ({ key }: Claim): boolean =>
  startsWithPath(key) ? isPathKey(key) : getProperty(key) === undefined;

/** Checks whether a claim requires one of the given file types. */
export const hasFileType = ({ key, value = "" }: Claim, ...types: readonly string[]): boolean =>
  startsWithPath(key) && getProperty(key) === "type" && types.includes(value);

/** Checks whether a claim is on a part of a file. Its key only names the part, so it is compared by its edit. */
export const isFilePart = ({ key, edit }: Claim): boolean =>
  edit !== undefined && getProperty(key) === undefined;

/** The error of a step whose part of a file would be in the wrong position. */
export interface PositionProblem {
  readonly code: string;
  readonly summary: string;
  readonly detail: string;
}

/** Checks whether a claim adds a part to a file, rather than deleting one. */
export const addsFilePart = (claim: Claim): boolean => isFilePart(claim) && claim.role !== "forbids";

/** Returns the content that a claim writes to an empty file, or undefined if it writes nothing. */
export function getFilePartText({ edit }: Claim): Buffer | undefined {
  const text = edit?.(Buffer.alloc(0));
  return text?.length ? text : undefined;
}
