/**
 * @module Builds the claims on files, directories and links. Paths are given as they are configured, because the core
 * resolves symbolic links. A path that is null or unknown results in no claim.
 */
import { posix } from "node:path";
import type { Claim, Role } from "../../../model/claim.ts";
import { getKeyPath, type Key, pathKey, propertyKey } from "../../../model/key.ts";
import { areCompatibleModes } from "../../../values/file-mode.ts";
import type { MaybeUnknown } from "../../../values/plain-data.ts";

type OptionalString = MaybeUnknown<string> | null | undefined;

/** Describes how a step uses a path. */
export interface PathUse extends Pick<Claim, "followsLinks" | "entries" | "exists" | "owns"> {
  /** Defaults to `sets`. */
  readonly role?: Role;
  /** By default, any file type will do. */
  readonly type?: "file" | "directory" | "link";
  /** Defaults to `path`. */
  readonly setting?: string;
}

/** Returns the claims on a path and on its file type. */
export function claimPath(
  path: OptionalString,
  { role = "sets", setting = "path", type, ...rest }: PathUse,
): readonly Claim[] {
  if (typeof path !== "string") return [];
  const key = pathKey(path);
  return [
    { key, role, setting, ...rest },
    ...(type ? [{ key: propertyKey(key, "type"), role, value: type, setting }] : []),
  ];
}

/** Returns the claims on the mode, owner and group of a path, for those that are set. The mode may be symbolic. */
export function claimMetadata(
  path: OptionalString,
  settings: { readonly [K in "mode" | "owner" | "group"]?: OptionalString },
  type?: "file" | "directory",
): readonly Claim[] {
  return (["mode", "owner", "group"] as const).flatMap((setting): readonly Claim[] => {
    const value = settings[setting];
    if (typeof path !== "string" || typeof value !== "string") return [];
    const claim = { key: propertyKey(pathKey(path), setting), role: "sets", setting } as const;
    return setting === "mode"
      ? [
          {
            ...claim,
            value,
            accepts: (other) => areCompatibleModes(value, other, type && type === "directory"),
          },
        ]
      : [{ ...claim, value: /^0+$/.test(value) ? "root" : value }];
  });
}

/**
 * Returns the claims of a step that generates the whole content of a file.
 *
 * @param writer the name of the kind. Only steps of that kind can share the file, and their settings are compared.
 * @param use the role applies to the content. By default, symbolic links are followed.
 */
export function claimWholeFile(
  path: OptionalString,
  writer: string,
  { role = "sets", setting = "path", followsLinks = true }: Omit<PathUse, "type" | "entries"> = {},
): readonly Claim[] {
  if (typeof path !== "string") return [];
  return [
    ...claimPath(path, { type: "file", setting, followsLinks }),
    // The content is not available, so an edit is assumed to change it if it would change an empty file.
    { key: propertyKey(pathKey(path), "content"), role, value: writer, edit: () => Buffer.alloc(0), setting },
  ];
}

/** Returns the claims on a symbolic link. A relative and an absolute target are equal if they lead to the same path. */
export function claimLink(
  path: OptionalString,
  target: OptionalString,
  setting: string,
  targetSetting = setting,
): readonly Claim[] {
  const link = claimPath(path, { type: "link", setting });
  if (typeof path !== "string" || typeof target !== "string") return link;
  const resolve = (key: Key, name: string) => posix.resolve(getKeyPath(key)!, "..", name);
  const accepts = (other: string, { key }: Claim) => resolve(key, other) === resolve(key, target);
  return [
    ...link,
    {
      key: propertyKey(pathKey(path), "target"),
      role: "sets",
      value: target,
      accepts,
      setting: targetSetting,
    },
  ];
}

/**
 * Returns the claim on the files that a step puts into a directory, although its settings do not name them.
 *
 * @param source distinguishes these files from those of other steps in the directory
 * @param setting if the kind can list its files, the attribute that names those which have changed on the host
 */
export const claimUnlistedFiles = (path: string, source: string, setting: string): Claim => ({
  key: [...pathKey(path), `files:${source}`],
  role: "delivers",
  setting,
});

/** Returns the claim that no earlier step puts anything into a directory. */
export const needEmptyDirectory = (path: string): Claim => ({
  key: pathKey(path),
  role: "needs",
  scope: "exclusive",
  setting: "path",
  remedy: "The directory must be empty or absent at first. Change the order of the two steps.",
});

/**
 * Returns the claim on a part of a file. It does not imply that the file exists, so use {@link claimPath} as well.
 *
 * @param part a key segment that names the part, such as `parameter:vm.swappiness`
 * @param use its `edit` must not change a content that is up to date
 */
export const claimEdit = (
  path: string,
  part: string,
  {
    isAbsent,
    ...rest
  }: Pick<Claim, "setting" | "followsLinks" | "checkPosition"> & {
    readonly edit: NonNullable<Claim["edit"]>;
    readonly isAbsent?: boolean;
  },
): Claim => ({
  key: [...pathKey(path), part],
  role: isAbsent ? "forbids" : "sets",
  followsLinks: true,
  ...rest,
});

/** Returns the claims on a file to which a step adds an entry, and which it creates if necessary. */
export const claimSharedFile = (path: OptionalString, setting: string, exists?: boolean): readonly Claim[] =>
  claimPath(path, { role: "creates-if-missing", type: "file", followsLinks: true, setting, exists });
