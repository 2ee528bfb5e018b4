/** @module Masks secrets in the output of a command. */
import {
  createStringMasker,
  defaultMinMaskLength,
  listSecretEncodings,
  maskResult,
  omissionPrefix,
  type StringMasker,
  secretPlaceholder,
} from "../../framework/index.ts";

export { secretPlaceholder };

/** The settings of a command that contain secrets or mark all of its output as sensitive. */
export interface CommandSecretSettings {
  readonly sensitive?: boolean | null;
  readonly secret_environment?: Readonly<Record<string, string | null>> | null;
  readonly stdin?: string | null;
}

const omit = (why: string) => (output: string) => (output === "" ? "" : `${omissionPrefix}${why})`);

const omitShortSecret = omit("a secret is too short to be masked");

const isTooShort = (secret: string): boolean => secret.length < defaultMinMaskLength;

/**
 * Returns a function that replaces the secrets in a command's output, so that it can be shown. Its `isCut`
 * parameter is set if the start of the output is missing, so that it may begin with an unrecognizable part of a secret.
 */
export function createOutputMasker(
  settings: CommandSecretSettings,
): (output: string, isCut?: boolean) => string {
  if (settings.sensitive === true) return omit("it is sensitive");
  const secrets = collectSecrets(settings);
  const shortSecrets = secrets.filter(isTooShort);
  let hidden: StringMasker | undefined;
  return (output, isCut) => {
    if (output === "") return "";
    if (shortSecrets.some((secret) => output.includes(secret))) return omitShortSecret(output);
    if (isCut && secrets.length > 0) return omit("it is too long to be masked")(output);
    hidden ??= createSecretMasker(secrets);
    return hidden.hide(output);
  };
}

/** Like {@link createOutputMasker}, but for output that is stored. It also masks the other secrets of the run. */
export function createResultMasker(settings: CommandSecretSettings): ReturnType<typeof createOutputMasker> {
  // Whether a stored result is usable must not depend on the characters that it happens to contain.
  if (settings.sensitive !== true && collectSecrets(settings).some(isTooShort)) return omitShortSecret;
  const maskOwn = createOutputMasker(settings);
  const { run, script, read, argv, environment }: Record<string, unknown> = { ...settings };
  const code = [run, script, read, argv, Object.values(environment ?? {})]
    .flat()
    .map((one) => `${one ?? ""}`);
  return (output, isCut) => maskOwn(maskResult(output, code), isCut);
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
