/** @module Lists the paths that the schema of a kind declares for an instance. */

import { getEndpoint, getHostIdentity, type SshEndpoint } from "../../host/login/index.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { memoize } from "../../values/memoize.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { type Plain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { fillPath, settingsInPathPattern } from "../../values/schema/attribute-flags.ts";
import type { DerivedPath, Occupant, Occupies, ResourceSchema } from "../../values/schema/schema.ts";
import { Unknown, type Value } from "../../values/value.ts";
import { getDeclaredPathClaims } from "../claims/instance-claims.ts";
import type { PathClaim } from "../claims/old-claims.ts";
import { isSkipped, type PlannedInstance } from "./planned-instance.ts";

/** An instance's requirement for the type or content of one path on a host. */
export interface PathRequirement extends Occupant {
  /** The normalised path, with symbolic links resolved if the host was read. */
  readonly path: string;
  /** The normalised path, without symbolic links resolved. */
  readonly written: string;
  /** The path exactly as it is configured or derived from other settings. */
  readonly configured: string;
  /** The kind's own declaration, if the requirement comes from `occupies.claims`. */
  readonly declared?: PathClaim;
  /** The name of the setting that specifies the path. */
  readonly setting: string;
  /** The address and port of the host, for use in messages. */
  readonly endpoint: SshEndpoint;
  /** A key that identifies the host by its address, port and jump hosts. */
  readonly host: string;
  readonly instance: PlannedInstance;
}

/** Returns the value of a setting, or undefined if any part of it is unknown. */
export function knownSetting(planned: Value, name: string): Plain | undefined {
  const value = getFields(planned)?.get(name);
  return value !== undefined && isWhollyKnown(value) ? toPlain(value) : undefined;
}

interface PathValuedSetting {
  readonly setting: string;
  readonly occupies: Occupies;
  /** Returns the path that the setting specifies. The result is not a string if the path is unset or unknown. */
  readonly pathOf: (known: Parameters<Occupies>[0]) => Plain | undefined;
}

const getPathSettings = memoize((schema: ResourceSchema): readonly PathValuedSetting[] => {
  const named = Object.entries(schema.attributes).flatMap(
    ([setting, { occupies, default: defaultValue }]): PathValuedSetting[] =>
      occupies === undefined
        ? []
        : [
            {
              setting,
              occupies,
              pathOf: (known) => (known(setting) === null ? defaultValue : known(setting)),
            },
          ],
  );
  return [...named, ...(schema.paths ?? []).map((path) => derivedSetting(schema, path))];
});

function derivedSetting(schema: ResourceSchema, path: DerivedPath): PathValuedSetting {
  const names = settingsInPathPattern(path);
  return {
    setting: names[0] ?? "id",
    occupies: path.occupies,
    pathOf(known) {
      const isElsewhere = path.unless !== undefined && known(path.unless) !== null;
      return isElsewhere || names.some((name) => known(name) === undefined)
        ? undefined
        : fillPath(schema, path, known)?.join("");
    },
  };
}

/** Returns the known paths that an object's settings name or imply, whether or not the step requires them to exist. */
export function listDeclaredPaths(schema: ResourceSchema, object: PlainObject): readonly string[] {
  const known = (name: string) => (object[name] instanceof Unknown ? undefined : object[name]);
  return getPathSettings(schema)
    .map(({ pathOf }) => pathOf(known))
    .filter((path) => typeof path === "string");
}

/** Returns the known paths of an object, each with the object's requirement for that path, if it has one. */
export function listOccupiedPaths(schema: ResourceSchema, object: Value) {
  const known = (name: string) => knownSetting(object, name);
  return getPathSettings(schema).flatMap(({ setting, occupies, pathOf }) => {
    const path = pathOf(known);
    return typeof path === "string" ? [{ setting, path, occupant: occupies(known) }] : [];
  });
}

/** Returns the paths that an instance manages on its host, each with the type of object that it requires there. */
export function getPathClaims(instance: PlannedInstance): readonly PathRequirement[] {
  const { type, planned, realNames } = instance;
  const [occupying, declared] = [getPathSettings(type.schema), getDeclaredPathClaims(instance)];
  const fields = occupying.length + declared.length === 0 ? undefined : getFields(planned);
  if (fields === undefined || isSkipped(planned)) return [];
  const ssh = fields.get("ssh");
  const endpoint = getEndpoint(ssh);
  if (endpoint === undefined) return [];
  const host = getHostIdentity(ssh)!;
  const locate = (path: string, setting: string) => ({
    path: removeExtraSlashes(realNames?.[path] ?? path),
    written: removeExtraSlashes(path),
    configured: path,
    setting,
    endpoint,
    host,
    instance,
  });
  return [
    ...listOccupiedPaths(type.schema, planned).flatMap(({ setting, path, occupant }) =>
      occupant === undefined ? [] : [Object.assign(locate(path, setting), occupant)],
    ),
    ...declared.map((claim) => ({
      ...locate(claim.path, claim.setting),
      ...toOccupant(claim),
      declared: claim,
    })),
  ];
}

const toOccupant = ({ fileType = "nothing", mustExist }: PathClaim): Occupant => ({
  fileType,
  followsLinks: fileType !== "link",
  ...(mustExist && { mustExist }),
});
