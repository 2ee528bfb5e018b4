/** @module Determines the syntax of an INI file from the step's settings and the program that reads the file. */

export interface IniDialect {
  /** The character that separates a key from its value. A space means any whitespace. */
  readonly delimiter: "=" | ":" | " ";
  readonly inlineComments: boolean;
  /**
   * Whether a line that is indented deeper than its key continues the value even if it looks like an assignment.
   * Undefined if the program that reads the file is not known.
   */
  readonly indentContinues: boolean | undefined;
}

/** The settings that determine the dialect. `path` is missing when checking whether two steps conflict. */
export type IniDialectSettings = {
  readonly path?: string;
  readonly separator: string | null;
  readonly inline_comments: boolean | null;
};

/** Matches the usual paths of files that are read with Python's `configparser` or by its rules. */
const configparserFiles =
  /\/(?:fail2ban|supervisor|supervisord\.d|yum\.repos\.d)\/|\/(?:jail\.(?:conf|local)|supervisord\.conf|(?:ansible|setup)\.cfg|(?:tox|pytest)\.ini|pip\.conf)$/;

/** Matches the usual paths of systemd, Samba, Git and MySQL files, in which indentation has no meaning. */
const freelyIndentedFiles = /\/(?:systemd|samba|mysql)\/|(?:[/.]gitconfig|git\/config|\/smb\.conf|\.cnf)$/;

const phpFiles = /\/php\.ini$|\/php(?:\d*\.d|\d*\/(?:.+\/)?(?:conf\.d|mods-available))\/[^/]+\.ini$/;

/** Returns the syntax rules for the file that a step edits. */
export function getDialect({ path = "", separator, inline_comments }: IniDialectSettings): IniDialect {
  const delimiter = !separator || separator.includes("=") ? "=" : separator.includes(":") ? ":" : " ";
  const isFree = freelyIndentedFiles.test(path) || phpFiles.test(path);
  const indentContinues = configparserFiles.test(path) ? true : isFree ? false : undefined;
  return { delimiter, inlineComments: inline_comments === true, indentContinues };
}

/**
 * Returns a function that maps a section name to the scope of its keys. PHP ignores all headers except `[PATH=…]` and
 * `[HOST=…]`, so its other sections share one scope, in which the last assignment wins. Extensions are
 * the exception: every line loads one, so lines in other sections must not be treated as duplicates.
 *
 * @param firstSection the name in the file's first header, which is `PHP` in the stock `php.ini`
 */
export function getScopeResolver(
  { path = "", key }: IniDialectSettings & { readonly key: string },
  firstSection: string | null | undefined,
) {
  const isFlat = (firstSection === "PHP" || phpFiles.test(path)) && !/^(?:zend_)?extension$/i.test(key);
  return (section: string | null) => (isFlat && !/^(?:PATH|HOST)=/i.test(section ?? "") ? null : section);
}
