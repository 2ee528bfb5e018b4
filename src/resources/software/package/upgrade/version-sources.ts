/** @module Names the files that decide which versions an upgrade selects: the repositories and apt's pins. */
import { containsKey, type Key, type PlannedClaims, pathKey } from "../../../framework/index.ts";

export const versionSources: readonly Key[] = [
  ...["preferences", "preferences.d", "sources.list", "sources.list.d"].map((name) => `/etc/apt/${name}`),
  ...["/etc/yum.repos.d", "/etc/zypp/repos.d", "/etc/apk/repositories", "/etc/apk/repositories.d"],
].map(pathKey);

/** Checks whether the run writes one of these files, so that only the apply can determine the versions. */
export const changesVersionSources = (plannedClaims: PlannedClaims | undefined): boolean =>
  plannedClaims?.("path").some(({ key }) => versionSources.some((one) => containsKey(one, key))) === true;
