/** @module Lists the files and directories on the controller that the plan of an instance reads. */

import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import type { Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";

export interface LocalSource {
  readonly type: "file" | "directory";
  readonly path: string;
  /** The setting that contains the path. */
  readonly setting: string;
}

/** Returns the local files and directories that a configuration refers to. Unknown paths are skipped. */
export function listLocalSources(resourceType: string, config: Value): readonly LocalSource[] {
  const kind = kinds.get(resourceType)!;
  const settings = plainObject(config);
  const list = (type: LocalSource["type"], flag: "localFile" | "localDirectory") =>
    listFlaggedSettings(kind, flag).flatMap((setting): LocalSource[] => {
      const path = settings[setting];
      return typeof path === "string" ? [{ type, path, setting }] : [];
    });
  return [...list("file", "localFile"), ...list("directory", "localDirectory")];
}
