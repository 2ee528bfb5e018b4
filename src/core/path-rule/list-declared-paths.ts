/** @module Collects the host paths that the settings of an instance name, together with their roles. */
import { posix } from "node:path";
import { hasUnknown } from "../../resources/framework/known-setting-values.ts";
import { followsLastLink } from "../../resources/framework/paths/path-traits.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { memoize } from "../../values/memoize.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { listPathRoles } from "../../values/schema/attribute-flags.ts";
import type { PathRole } from "../../values/schema/path-role.ts";
import { attributeEntries, type BlockSchema, type ResourceSchema } from "../../values/schema/schema.ts";
import { Unknown } from "../../values/value.ts";

/** One path and the check that it must pass. */
export interface DeclaredPath {
  readonly path: string;
  readonly setting: string;
  /**
   * An extent of `c3x_require_private`, or for a guarded path, whether a link in its last component is followed.
   * `entered` is for a working directory, where links may lead anywhere. For `created`, see {@link PathRole.createsPrivate}.
   */
  readonly check: "location" | "object" | "tree" | "entry" | "target" | "entered" | "created";
  /** The user whom the step names for the path, or the empty string. */
  readonly user: string;
  /** The unset setting with which the step could use the path as an unprivileged user. */
  readonly userSetting?: string;
  /** The configured directory, which messages name instead of a path that the kind has selected inside it. */
  readonly shownAs?: string;
  /** The path of the object that the program works on. See {@link PathRole.worksOn}. */
  readonly worksOn?: string;
}

/** Checks whether only guarded primitives touch a path. */
export const isGuarded = ({ check }: { readonly check: string }): boolean =>
  check === "entry" || check === "target" || check === "entered" || check === "created";

const extents = { managed: "location", read: "object", executed: "tree" } as const;

/**
 * Returns the absolute paths to check. It omits unknown ones, and the paths of a step that removes its object.
 *
 * @param config the configured settings. The planned ones would not do, because they copy an unset owner from the host.
 */
export function listDeclaredPaths(schema: ResourceSchema, config: PlainObject): readonly DeclaredPath[] {
  if (config.state instanceof Unknown) return [];
  const paths = listInBlock(schema, config, followsLastLink(schema, config));
  // A program such as `validate` also runs if an edit removes a part of the file.
  return isDeclaredAbsent(config) ? paths.filter(({ worksOn }) => worksOn !== undefined) : paths;
}

const listRoles = memoize((block: BlockSchema) =>
  attributeEntries(block).flatMap(([name, attribute]) =>
    listPathRoles(attribute).map((role) => [name, role] as const),
  ),
);

function listInBlock(block: BlockSchema, settings: PlainObject, follows: boolean): readonly DeclaredPath[] {
  const read = (name: string) => settings[name] ?? block.attributes[name]?.default ?? null;
  const own = listRoles(block).flatMap(([setting, hostPath]) => {
    const value = read(setting);
    const user = hostPath.user === undefined ? "" : (read(hostPath.user) ?? "");
    if (value === null || typeof user !== "string" || hasUnknown(value)) return [];
    const worksOn = hostPath.worksOn === undefined ? "" : read(hostPath.worksOn);
    if (typeof worksOn !== "string") return [];
    const userSetting = user === "" && !hostPath.guarded ? hostPath.user : undefined;
    const hasUserSetting = userSetting !== undefined && userSetting in block.attributes;
    return (hostPath.select?.(value, settings) ?? listElements(value))
      .filter((path): path is string => typeof path === "string" && path.startsWith("/"))
      .map((path) => {
        const isBelowValue = typeof value === "string" && path.startsWith(posix.join(value, "/"));
        return {
          path,
          setting,
          user,
          ...(hasUserSetting && { userSetting }),
          ...(isBelowValue && { shownAs: value }),
          ...(worksOn !== "" && { worksOn }),
          check: chooseCheck(hostPath, follows || path !== value),
        };
      });
  });
  const nested = Object.entries(block.blocks).flatMap(([name, inner]) =>
    [settings[name]]
      .flat()
      .flatMap((one) =>
        one && !(one instanceof Unknown) ? listInBlock(inner, one as PlainObject, true) : [],
      ),
  );
  return [...own, ...nested];
}

function chooseCheck({ role, guarded, createsPrivate }: PathRole, follows: boolean): DeclaredPath["check"] {
  if (createsPrivate) return "created";
  if (!guarded) return extents[role];
  if (role === "executed") return "entered";
  return follows || role !== "managed" ? "target" : "entry";
}

const listElements = (value: Plain): readonly unknown[] =>
  typeof value === "object" && value !== null ? Object.values(value) : [value];
