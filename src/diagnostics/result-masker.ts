/**
 * @module Masks the secrets of the run in results that are stored, such as a command's `stdout`. The use of a masked
 * result fails, so this matches less than the masking of messages does.
 */
import { memoize } from "../values/memoize.ts";
import {
  findRegisteredSecrets,
  globalSecretLength,
  isUnusedWord,
  listRegisteredSecrets,
} from "../values/secrets/secret-registry.ts";
import { createRedactor, createSearch } from "./redactor.ts";
import { maskSpans } from "./string-masker.ts";

/** The string that replaces a secret in output and logs. */
export const secretPlaceholder = "(secret)";

/** The start of a result that does not hold the whole output. */
export const omissionPrefix = "(not shown: ";

/** A regular expression that matches a result that starts with {@link omissionPrefix}. */
export const omittedResultPattern = "^[(]not shown: ";

/** Matches the lines that a secret document has in common with public ones: PEM boundaries and indented brackets. */
const commonLine = /^(-----(BEGIN|END) [A-Z ]+-----|[\]}),;]*)$/;

/** Returns the collections that belong to the secret registry, and that therefore end with it. */
const getCollections = memoize((_registry: readonly string[]) => {
  const secrets: string[] = [];
  const findSettings = createSearch(secrets, globalSecretLength.min);
  return { secrets, findSettings, settings: new Set<string>(), results: new Set<string>() };
});

/** Registers the value of a setting that is always secret. If it embeds known secrets, only their lines are added. */
export function registerSecretSetting(value: string): void {
  const { settings, secrets } = getCollections(listRegisteredSecrets());
  if (value.length > globalSecretLength.max || settings.has(value)) return;
  settings.add(value);
  const lines = value.split("\n").filter((line) => findRegisteredSecrets([line]).length > 0);
  // The line break that ends a secret would otherwise join two lines of the result.
  const whole = value.trimEnd().length >= globalSecretLength.min ? value.trimEnd() : value;
  for (const secret of lines.length > 0 ? lines : [whole]) secrets.push(secret);
}

/**
 * Registers a result that is stored in clear text. Its text stays unmasked even if it is later marked as sensitive,
 * as the output of a command with a sensitive `run` is. Otherwise, the same output of the next host would be masked.
 */
export function registerPublicResult(text: string): void {
  const { results } = getCollections(listRegisteredSecrets());
  if (!results.has(text) && maskResult(text) === text) results.add(text);
}

/**
 * Replaces the secrets of the run in a result.
 * @param settings the settings that produced the result, whose secrets are masked from four characters instead of eight
 */
export function maskResult(text: string, settings: readonly string[] = []): string {
  const { findSettings, results } = getCollections(listRegisteredSecrets());
  const redactor = createRedactor();
  findRegisteredSecrets(settings).forEach(redactor.add);
  const isSecret = (part: string): boolean =>
    !commonLine.test(part.trim()) &&
    !isUnusedWord(part.toLowerCase()) &&
    ![...results].some((result) => result.includes(part));
  const spans = [...redactor.find(text), ...findSettings(text)].filter((span) =>
    isSecret(text.slice(...span)),
  );
  return maskSpans(text, spans, secretPlaceholder);
}
