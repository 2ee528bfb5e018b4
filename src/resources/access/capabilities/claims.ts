/** @module Declares the claims of `capabilities`. */

import {
  type Claim,
  type ClaimsRequest,
  claimPath,
  knownStrings,
  normalizeSlashes,
  parseModeChange,
  pathKey,
  propertyKey,
  withAncestors,
} from "../../framework/index.ts";
import type { CapabilitiesSettings } from "./schema.ts";

/**
 * Returns the claims on a file with capabilities. They are never granted to a file that other users can modify, so no
 * apply could restore them after a step has given such access.
 */
export function claimCapabilities({
  settings: { path, capabilities },
  isNew,
}: ClaimsRequest<CapabilitiesSettings>): readonly Claim[] {
  const own: Claim = {
    key: propertyKey(pathKey(path), "capabilities"),
    role: "sets",
    followsLinks: true,
    setting: "capabilities",
  };
  if (knownStrings(capabilities).length === 0) return [own];
  const need = { role: "needs", setting: "path", remedy } as const;
  // Only a plan can tell whether the steps merely adopt what is on the host.
  const trusted = isNew === undefined ? [] : withAncestors(normalizeSlashes(path)).map(pathKey);
  return [
    own,
    ...claimPath(path, { role: "needs", followsLinks: true }),
    ...trusted.flatMap((key) => [
      { ...need, key: propertyKey(key, "owner"), accepts: (owner: string) => owner === "root" },
      { ...need, key: propertyKey(key, "mode"), accepts: restrictsChangesToOwner },
    ]),
  ];
}

function restrictsChangesToOwner(mode: string): boolean {
  const bits = parseModeChange(mode)?.(0, false) ?? 0;
  const isSticky = (bits & 0o1000) !== 0;
  return isSticky || (bits & 0o022) === 0;
}

const remedy =
  "Users who can change or replace the file could run any program with its capabilities. Keep the file and its directories writable only by root, or use AmbientCapabilities in a systemd unit instead.";
