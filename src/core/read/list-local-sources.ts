/** @module Lists the files and directories on the controller that the plan of an instance reads. */

import { listFlaggedSettings, toConfigRequest } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import type { Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";

export interface LocalSource {
  readonly type: "file" | "directory";
  readonly path: string;
  /** The setting that contains the path, if there is one. */
  readonly setting: string | undefined;
}

/** Returns the local files and directories that a configuration refers to. Unknown paths are skipped. */
export function listLocalSources(resourceType: string, config: Value): readonly LocalSource[] {
  const kind = kinds.get(resourceType)!;
  const settings = plainObject(config);
  const files = listFlaggedSettings(kind, "localFile").flatMap((setting): LocalSource[] => {
    const path = settings[setting];
    return typeof path === "string" ? [{ type: "file", path, setting }] : [];
  });
  if (kind.role === "action") return files;
  const path = kind.plan?.localTree?.(toConfigRequest(kind, settings))?.path;
  if (path === undefined) return files;
  const setting = Object.keys(settings).find((name) => settings[name] === path);
  return [...files, { type: "directory", path, setting }];
}
