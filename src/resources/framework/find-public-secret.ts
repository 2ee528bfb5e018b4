/** @module Implements `findExposure` for settings that a host cannot keep from its other users. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { errorAt, warningAt } from "./setting-diagnostics.ts";

/**
 * Reports the first of the named settings that is sensitive.
 *
 * @param advice describes a safe way to pass the secret
 * @param isWritten whether the host already has the value. The result is then a warning, which refuses nothing.
 */
export function findPublicSecret(
  { isSensitive }: { readonly isSensitive: (name: never) => boolean },
  names: readonly string[],
  advice: string,
  isWritten = false,
): Diagnostic | undefined {
  const name = names.find((one) => isSensitive(one as never));
  if (name === undefined) return undefined;
  const detail = `Every user of the host can read the sensitive value of "${name}". ${advice} If the value is not secret, wrap it in nonsensitive().`;
  return (isWritten ? warningAt : errorAt)(name, "secret-exposed", "Secret readable by other users", detail);
}
