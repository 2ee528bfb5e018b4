/** @module Defines claims, with which a step declares the host objects and parts of objects that it manages. */
import { removeExtraSlashes } from "../../values/host-path.ts";
import { isPlainObject, type Plain } from "../../values/plain-data.ts";
import type { Occupant } from "../../values/schema/schema.ts";
import type { RealNames } from "./fact-query.ts";
import { hasUnknown } from "./known-setting-values.ts";

/**
 * The hierarchical name of an object on a host, from the outermost object inwards. Each segment has the form
 * `TYPE:NAME`, as in `["group:adm", "member:alice"]`. Keys are compared across all kinds.
 */
export type ClaimKey = readonly string[];

/**
 * A requirement for one object on a host. A plan fails if the claims of two steps cannot both hold.
 *
 * Every step implicitly claims its `id` and its paths. A kind declares further claims if steps with different IDs, or
 * of different kinds, can manage the same object.
 */
export interface Claim {
  readonly key: ClaimKey;
  /**
   * The required value in a normal form, or null if the object must not exist. If it is omitted, the object must exist
   * and may have any value. Messages never show it.
   */
  readonly value?: string | null;
  /**
   * Extends the claim to the objects below its key. With `exclusive`, only the objects that the same step claims may
   * exist there. With `recursive`, all of them must have the claim's value.
   */
  readonly scope?: "exclusive" | "recursive";
  /**
   * Whether the key names the step's own object, as its `id` does. Removing the step then keeps the object while
   * another step claims it or a part of it. Default: false.
   */
  readonly identifies?: boolean;
  /**
   * Set if the step's own object holds the claimed one, as a container holds its network. The step is then removed before
   * the step that manages the claimed object. The value states whether the object must exist beforehand, or is created
   * implicitly if it is missing.
   */
  readonly uses?: "existing" | "implicit";
  /**
   * The setting that the claim comes from. A conflict is reported at that setting. The claim does not apply if the
   * setting is externally managed, or if its value was only read from the host.
   */
  readonly setting: string;
}

/** A requirement for a path that the step changes although no setting names it, such as `/etc/fstab`. */
export interface PathClaim extends Pick<Occupant, "leadsTo" | "mustExist" | "movesAway"> {
  readonly path: string;
  /** The required file type. Default: `file` if {@link edit} adds something to an empty file, otherwise `nothing`. */
  readonly fileType?: Occupant["fileType"];
  /** Returns the content of the file with the step's entry in effect. It must not change a content that is up to date. */
  readonly edit?: (content: Buffer) => Buffer;
  /**
   * Returns a separate edit for each list item that the step adds, under the name that `occupies.members` gives it. Other
   * steps can then share single items.
   */
  readonly listItems?: () => readonly { readonly item: string; readonly edit: (content: Buffer) => Buffer }[];
  /** See {@link Claim.setting}. */
  readonly setting: string;
}

/** The parts of a step's previous object that other steps still declare, and that a change must therefore keep. */
export interface SharedParts {
  /** Whether an update moves the step to another object while another step declares the previous one. */
  readonly isWhole: boolean;
  /** The keys that other steps claim at or below the keys of the step's previous claims, and its shared list items. */
  readonly keys: readonly ClaimKey[];
}

/**
 * The segment type of the shared keys that name a path which another step declares in the step's directory. The path is
 * relative to that directory.
 */
export const declaredPathType = "declared-path";

/** An object that a step creates implicitly if it is missing, such as the section of an INI key. */
export interface ImplicitParent {
  readonly key: ClaimKey;
  /** Whether the object is on the host. */
  readonly exists: boolean;
}

/** Returns the form of a key that is used for lookups and is stored in the state. */
export const serializeClaimKey = (key: ClaimKey): string => JSON.stringify(key);

/** Returns the key of the object at a path, such as `virtual environment:/opt/shop`, with symbolic links resolved. */
export const getPathKey = (type: string, path: string, realNames: RealNames | undefined): ClaimKey => [
  `${type}:${removeExtraSlashes(realNames?.[path] ?? path)}`,
];

/**
 * Returns claims that require all steps on one object to agree on settings that cannot be read back from the host,
 * such as the URL of a download. Lists are compared without regard to their order.
 *
 * @param values the values by setting. Null is a value of its own. Undefined and unknown values are not claimed.
 */
export const claimSettings = (
  key: ClaimKey,
  values: Readonly<Record<string, Plain | undefined>>,
): readonly Claim[] =>
  Object.entries(values).flatMap(([setting, value]) =>
    value === undefined || hasUnknown(value)
      ? []
      : [{ key: [...key, `setting:${setting}`], value: formatUnordered(value), setting }],
  );

function formatUnordered(value: Plain): string {
  const parts = isPlainObject(value) ? Object.entries(value) : value;
  if (!Array.isArray(parts)) return value === null ? "" : JSON.stringify(String(value));
  return [...new Set(parts.map((part) => JSON.stringify(part)))].sort().join();
}

/** Returns the names of the objects of one type, such as `table`, among the parts that other steps still declare. */
export const listSharedNames = (shared: SharedParts | undefined, type: string): readonly string[] => [
  ...new Set(
    (shared?.keys ?? []).flatMap((key) =>
      key
        .filter((segment) => segment.startsWith(`${type}:`))
        .map((segment) => segment.slice(type.length + 1)),
    ),
  ),
];

/** Returns the relative paths in a step's directory that other steps declare, and that a change must not delete. */
export const listSharedPaths = (shared: SharedParts | undefined): readonly string[] =>
  listSharedNames(shared, declaredPathType);
