/** @module Parses the service status lines that the OpenRC and SysV queries print. */
import { ResponseError, splitNonEmptyLines } from "../../framework/index.ts";
import type { InitSystemName, ServiceFacts } from "./init-system.ts";

/**
 * Parses one status line for each service, such as `exists running enabled`.
 *
 * @throws ResponseError if a line is malformed or the number of lines differs from the number of services
 */
export function parseStatusLines(
  init: InitSystemName,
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
