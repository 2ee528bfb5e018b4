/**
 * @module The answer about services without systemd: three words on a line.
 */
import { ResponseError, splitNonEmptyLines } from "../../framework/index.ts";
import type { InitName, ServiceFacts } from "./init-system.ts";

/** @throws ResponseError */
export function parseStatusLines(
  init: InitName,
  output: string,
  units: readonly string[],
): readonly ServiceFacts[] {
  const reported = splitNonEmptyLines(output);
  if (reported.length !== units.length) {
    throw new ResponseError(
      `could not be read: the host reported ${reported.length} services instead of ${units.length}`,
    );
  }
  return reported.map((line) => {
    const words = /^(exists|missing) (running|stopped) (enabled|disabled)$/.exec(line);
    if (words === null)
      throw new ResponseError(`could not be read: the host reported the invalid service status "${line}"`);
    return {
      init,
      exists: words[1] === "exists",
      running: words[2] === "running",
      enabled: words[3] === "enabled",
      masked: false,
      canEnable: true,
    };
  });
}
