/** @module Implements the hooks `secretFile` and `findExposure`, which keep secrets from the other users of a host. */

import { isDeepStrictEqual } from "node:util";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { resolveMode } from "../../../values/file-mode.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import { isPrivateMode } from "../plan-display.ts";
import { errorAt } from "../setting-diagnostics.ts";

/** A file to which a step writes a secret without setting its mode. */
export interface SecretFile {
  readonly path: string;
  readonly follow: boolean;
  /** Whether the step creates a world-readable file if the file is missing. */
  readonly createsReadable: boolean;
  /** The error to report if the file is world-readable. */
  readonly error: Diagnostic;
}

/** The input of a `secretFile` hook. */
export interface SecretRequest<N> {
  readonly config: PlainObject;
  readonly isSet: (name: N) => boolean;
  readonly isSensitive: (name: N) => boolean;
}

interface PublicRequest<N extends string> extends Pick<SecretRequest<N>, "isSensitive"> {
  readonly planned: Readonly<Record<N, unknown>> & { readonly state?: unknown };
  readonly prior?: Readonly<Record<N, unknown>> | undefined;
}

const exposureError = (name: string, place: string, advice: string): Diagnostic =>
  errorAt(
    name,
    "secret-exposed",
    "Secret readable by other users",
    `${name === "later_edits" ? "A later edit" : `The setting "${name}"`} has a secret, and every user of the host can read ${place}. ${name.startsWith("secret_") ? "" : "If the value is not secret, wrap it in nonsensitive(). "}${advice}`,
  );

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
  place = "it",
): Diagnostic | undefined {
  const name = names.find((one) => isSensitive(one as never));
  if (name === undefined) return undefined;
  return { ...exposureError(name, place, advice), severity: isWritten ? "warning" : "error" };
}

/**
 * Returns a `findExposure` hook for settings that always end up in a public place, such as `/etc/fstab`. A value that the
 * host already has only causes a warning, so that the other settings can still change.
 */
export const publicSettings =
  <const N extends string>(
    names: readonly N[],
    place: string,
    advice = "Keep the secret out of this setting.",
  ) =>
  ({ planned, prior, ...request }: PublicRequest<N>): Diagnostic | undefined => {
    if (planned.state === "absent") return undefined;
    const changed = names.filter((name) => !isDeepStrictEqual(planned[name], prior?.[name]));
    return (
      findPublicSecret(request, changed, advice, false, place) ??
      findPublicSecret(request, names, advice, true, place)
    );
  };

/**
 * Returns a `secretFile` hook for a kind that writes the named settings or their secret forms to its `path`.
 *
 * @param scope whether the kind writes the whole file and has `mode`, or edits a part of it
 */
export const secretInFile =
  <const N extends string>(scope: "whole" | "part", names: readonly N[]) =>
  ({ config, isSet, isSensitive }: SecretRequest<N>): SecretFile | undefined => {
    const { path, follow, mode, create, create_mode: newMode, state } = config;
    const secretForm = names.map((one) => `secret_${one}` as N).find(isSet);
    const name = secretForm ?? names.find(isSensitive);
    const isOpened = typeof newMode === "string" && !isPrivateMode(resolveMode(newMode) ?? 0);
    if (!name || typeof path !== "string" || state === "absent" || isOpened || (mode ?? null) !== null)
      return undefined;
    const createsReadable = !secretForm && (scope === "whole" || (create === true && !newMode));
    const alternative = newMode === undefined ? `use "secret_${name}"` : 'set create_mode = "0600"';
    const advice =
      scope === "whole"
        ? 'Set "mode", for example to "0600", and set "owner" or "group" if a service must read the file.'
        : `${createsReadable ? `If this step creates the file, ${alternative}. Otherwise, restrict` : "Restrict"} the file with an earlier step:\n\n  step "private" {\n    permissions {\n      path = ${JSON.stringify(path)}\n      mode = "o-rwx"\n    }\n  }`;
    return { path, follow: follow === true, createsReadable, error: exposureError(name, path, advice) };
  };
