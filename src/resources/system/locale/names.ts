/**
 * @module Names of locales, `language_TERRITORY.codeset@modifier`: setlocale(3), locale.gen(5).
 */
import { splitWords } from "../../framework/index.ts";

/** As `locale -a` prints it: `de_DE.UTF-8` is `de_DE.utf8`. */
export const normalizeLocale = (name: string): string =>
  name.replace(/\.[^@]*/, (codeset) => `.${codeset.toLowerCase().replace(/[^a-z\d]/g, "")}`);

/** The name of its definition in `/usr/share/i18n/locales`. */
export const definitionName = (name: string): string => name.replace(/\.[^@]*/, "");

/** Whether the C library has it without anything being generated. */
export const isBuiltIn = (name: string): boolean => ["C", "POSIX", "C.utf8"].includes(normalizeLocale(name));

/** Whether a line of `locale.gen` or `SUPPORTED` generates the locale: `en_IN UTF-8` is also `en_IN.UTF-8`. */
export function isEntryForLocale(line: string, name: string): boolean {
  const [listed = "", charmap, ...more] = splitWords(line);
  if (charmap === undefined || more.length > 0) return false;
  const withCodeset = definitionName(listed).replace(/@|$/, (end) => `.${charmap}${end}`);
  return [listed, withCodeset].map(normalizeLocale).includes(normalizeLocale(name));
}
