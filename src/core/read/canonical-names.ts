/**
 * @module Remembers the canonical names that hosts have reported for objects, such as `/run/x` for `/var/run/x`.
 */

import type { RealNames } from "../../resources/framework/fact-query.ts";
import { type ReadResult, withRealNames } from "../../resources/framework/fact-query.ts";
import { toReadRequest } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { Route } from "../../values/host-identifiers.ts";
import type { PlainObject } from "../../values/plain-data.ts";

/** A per-host cache of canonical names, such as `/run/x` for `/var/run/x`. */
export interface CanonicalNameCache {
  record(host: Route, names: RealNames | undefined): void;
  /** Returns all canonical names for a host, keyed by the names that were queried. */
  of(host: Route): RealNames;
  /** Returns a number that changes whenever the names of a host do. */
  version(host: Route): number;
  /** Returns the canonical form of a name on a host, or the name itself if no canonical form is known. */
  resolve(host: Route, name: string): string;
}

export function createCanonicalNames(): CanonicalNameCache {
  const byHost = new Map<Route, Record<string, string>>();
  const versions = new Map<Route, number>();
  const version = (host: Route) => versions.get(host) ?? 0;
  const of = (host: Route): RealNames => byHost.get(host) ?? {};
  return {
    record(host, names) {
      if (names === undefined || Object.keys(names).every((name) => of(host)[name] === names[name])) return;
      versions.set(host, version(host) + 1);
      Object.assign(byHost.getOrInsert(host, {}), names);
    },
    of,
    version,
    resolve: (host, name) => of(host)[name] ?? name,
  };
}

/** Returns the key under which an object's alias, such as its file system UUID, is stored in `RealNames`. */
export const aliasKey = (id: string): string => `alias of ${id}`;

/** Adds the object's canonical ID and its alias, such as a file system UUID, to the `realNames` of a read result. */
export function withHostIds<F>(
  kind: Pick<StepKind, "settings"> & { readonly id: StepKind["occupies"]["id"] | undefined },
  object: PlainObject,
  found: ReadResult<F>,
): ReadResult<F> {
  const { id } = object;
  if (found.state !== "present" || typeof id !== "string") return found;
  const canonical = kind.id?.canonical?.(toReadRequest(kind, object, found.facts));
  const alias = kind.id?.alias?.(toReadRequest(kind, object, found.facts));
  if (canonical === undefined && alias === undefined) return found;
  return withRealNames(found, {
    ...found.realNames,
    ...(canonical && { [id]: canonical }),
    ...(alias && { [aliasKey(id)]: alias }),
  });
}
