/**
 * @module Normalises and compares locale names of the form `language_TERRITORY.codeset@modifier`. See setlocale(3) and
 * locale.gen(5).
 */
import { splitWords } from "../../framework/index.ts";

/** Returns a locale name in the form that `locale -a` prints. For example, `de_DE.UTF-8` becomes `de_DE.utf8`. */
export const normalizeLocale = (name: string): string =>
  name.replace(/\.[^@]*/, (codeset) => `.${codeset.toLowerCase().replace(/[^a-z\d]/g, "")}`);

/** Returns the name of a locale's definition file in `/usr/share/i18n/locales`. */
export const definitionName = (name: string): string => name.replace(/\.[^@]*/, "");

/** Returns a locale name with the given character map. For example, `sr_RS@latin` becomes `sr_RS.UTF-8@latin`. */
export const withCodeset = (name: string, charmap: string): string =>
  definitionName(name).replace(/@|$/, (end) => `.${charmap}${end}`);

/** Returns whether a locale is built into the C library and does not have to be generated. */
export const isBuiltIn = (name: string): boolean => ["C", "POSIX", "C.utf8"].includes(normalizeLocale(name));

/**
 * Returns whether a line of `locale.gen` or `SUPPORTED` generates the locale. For example, `en_IN UTF-8` also provides
 * `en_IN.UTF-8`.
 */
export function isEntryForLocale(line: string, name: string): boolean {
  const [listed = "", charmap, ...more] = splitWords(line);
  if (charmap === undefined || more.length > 0) return false;
  return [listed, withCodeset(listed, charmap)].map(normalizeLocale).includes(normalizeLocale(name));
}

/** Returns the character map that a locale's name specifies, such as `UTF-8` for `de_DE.utf8`, or undefined if it has none. */
export const charmapName = (name: string): string | undefined =>
  /\.([^@]+)/
    .exec(name)?.[1]
    ?.toUpperCase()
    .replace(/^UTF8$/, "UTF-8");
