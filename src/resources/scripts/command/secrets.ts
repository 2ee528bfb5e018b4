/** @module Masks secrets in the output of a command. */
import {
  createStringMasker,
  defaultMinMaskLength,
  listSecretEncodings,
  type StringMasker,
} from "../../framework/index.ts";

/** The string that replaces a secret in output and logs. */
export const secretPlaceholder = "(secret)";

/** The settings of a command that contain secrets or mark all of its output as sensitive. */
export interface CommandSecretSettings {
  readonly sensitive?: boolean | null;
  readonly secret_environment?: Readonly<Record<string, string | null>> | null;
  readonly stdin?: string | null;
}

/** Returns a function that replaces the secrets in a command's output, so that it can be shown or stored. */
export function createOutputMasker(settings: CommandSecretSettings): (output: string) => string {
  if (settings.sensitive === true) return (output) => (output === "" ? "" : "(not shown: it is sensitive)");
  const secrets = collectSecrets(settings);
  if (secrets.some((secret) => secret.length < defaultMinMaskLength)) {
    return (output) => (output === "" ? "" : "(not shown: a secret is too short to be masked)");
  }
  let hidden: StringMasker | undefined;
  return (output) => {
    if (output === "") return "";
    hidden ??= createSecretMasker(secrets);
    return hidden.hide(output);
  };
}

function createSecretMasker(secrets: readonly string[]): StringMasker {
  const hidden = createStringMasker(secretPlaceholder);
  for (const form of secrets.flatMap(listSecretEncodings)) hidden.add(form);
  return hidden;
}

function collectSecrets({ secret_environment: variables, stdin }: CommandSecretSettings): readonly string[] {
  const values = Object.values(variables ?? {});
  const lines =
    typeof stdin === "string"
      ? stdin.split(/\r?\n/).filter(({ length }) => length >= defaultMinMaskLength)
      : [];
  return [...values, ...lines].filter((value): value is string => value !== null && value !== "");
}
