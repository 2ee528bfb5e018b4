/** @module Reports a secret that the other users of a host can read. */

import { isDeepStrictEqual } from "node:util";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import type { StepKind } from "../kind.ts";
import { getPathTraits } from "../paths/path-traits.ts";
import { errorAt } from "../setting-diagnostics.ts";
import type { SecretFile } from "./secret-files.ts";
import { listSecrets, type StepSecret } from "./step-secrets.ts";

const defaultAdvice = "Keep the secret out of this setting.";

/** Returns the error for a secret in a place that every user can read. */
export function exposureError(secret: StepSecret, place: string, advice: string): Diagnostic {
  const { setting, declared, hasPrivateKey } = secret;
  const subject = setting === "later_edits" ? "A later edit" : `The setting "${setting}"`;
  const problem = `${subject} has a ${hasPrivateKey ? "private key" : "secret"}, and every user of the host can read ${place}.`;
  const mayBePublic = declared === "sensitive" && !hasPrivateKey;
  const sentences = [
    problem,
    mayBePublic ? "If the value is not secret, wrap it in nonsensitive()." : [],
    advice,
  ];
  return errorAt(setting, "secret-exposed", "Secret readable by other users", sentences.flat().join(" "));
}

/**
 * Reports the first secret in the `publicSettings` of a kind. A value that the host already has only causes a warning, so
 * that the other settings can still change.
 */
export function findPublicSecret(
  kind: StepKind,
  object: PlainObject,
  prior: PlainObject | undefined,
): Diagnostic | undefined {
  if (kind.publicSettings === undefined) return undefined;
  const { names, place, advice = defaultAdvice } = kind.publicSettings;
  const secrets = listSecrets(kind, object).filter(({ setting }) => names.includes(setting));
  const changed = secrets.find(({ setting }) => !isDeepStrictEqual(object[setting], prior?.[setting]));
  if (changed !== undefined) return exposureError(changed, place, advice);
  return secrets[0] && { ...exposureError(secrets[0], place, advice), severity: "warning" };
}

/** Returns the error for a world-readable file. Its advice names only the settings that the kind has. */
export function exposedFileError(
  kind: StepKind,
  config: PlainObject,
  file: SecretFile,
  exists: boolean,
): Diagnostic {
  const place = file.path ?? "the file that contains it";
  return exposureError(file.secret, place, adviseOnFile(kind, config, file, exists));
}

function adviseOnFile(
  { schema, settings }: StepKind,
  config: PlainObject,
  { path, secret, put }: SecretFile,
  exists: boolean,
): string {
  if (config.default_mode) {
    if (!config.private_group) return `The module cannot keep that content private. ${defaultAdvice}`;
    return `The next change of the file makes it private. To do that now, run "chmod o= ${path}" on the host and apply again.`;
  }
  if ("file_mode" in settings)
    return 'Add the key to "exclude" and copy it with a file step, or set "file_mode" to choose the mode of all files.';
  const { amends, delivers } = getPathTraits(schema);
  if (delivers !== undefined)
    return 'Set "mode", for example to "0600", and set "owner" or "group" if a service must read the file.';
  const secretForm = `secret_${secret.setting}`;
  const hasSecretForm = secretForm in settings;
  if (amends === undefined) {
    if (hasSecretForm) return `Use "${secretForm}" instead.`;
    if (put !== undefined) return defaultAdvice;
    if (secret.setting === "content") return 'Run "chmod 600" on that file.';
    return "If the step can keep this setting in a private file, apply with -replace and the name of the step. Otherwise, keep the secret out of it.";
  }
  const restrict = `the file with an earlier step:\n\n  step "private" {\n    permissions {\n      path = ${JSON.stringify(path)}\n      mode = "o-rwx"\n    }\n  }`;
  if (exists || !("create_mode" in settings || hasSecretForm)) return `Restrict ${restrict}`;
  const alternative = "create_mode" in settings ? 'set create_mode = "0600"' : `use "${secretForm}"`;
  return `If this step creates the file, ${alternative}. Otherwise, restrict ${restrict}`;
}
