/** @module Determines the syntax of an INI file from the step's settings and the program that reads the file. */

import { mysqlFiles } from "../../framework/index.ts";

export interface IniDialect {
  /** The character that separates a key from its value. A space means any whitespace. */
  readonly delimiter: "=" | ":" | " ";
  /** Whether white space alone can separate a key from its value, although the delimiter is `=`. */
  readonly isDelimiterOptional: boolean;
  /** Whether no value can span several lines. */
  readonly isSingleLine: boolean;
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

const postgresqlFiles = /\/postgresql(?:\.auto)?\.conf$|\/(?:postgresql|pgsql)\/.*conf\.d\/[^/]+\.conf$/;

const wireguardFiles = /\/wireguard\/[^/]+\.conf$|\/wg\d+\.conf$/;

const lowerCase = (name: string): string => name.toLowerCase();

/** The functions that convert the names of keys and sections to the form in which a program compares them. */
export interface NameRules {
  readonly key?: (name: string) => string;
  readonly section?: (name: string) => string;
  /** It applies only to the value that selects a section. */
  readonly value?: (value: string) => string;
  /** Returns the name of the key that switches the same option the other way. */
  readonly opposite?: (name: string) => string;
}

const toMysqlOption = (name: string): string =>
  lowerCase(name)
    .replaceAll("-", "_")
    .replace(/^(?:loose_)?(?:enable_)?/, "")
    .replace(/^disable_/, "skip_");

const nameRules: readonly (readonly [files: RegExp, NameRules])[] = [
  [
    mysqlFiles,
    {
      key: toMysqlOption,
      section: lowerCase,
      opposite: (name) => `skip_${toMysqlOption(name)}`.replace(/^skip_skip_/, ""),
    },
  ],
  [postgresqlFiles, { key: lowerCase }],
  [wireguardFiles, { key: lowerCase, section: lowerCase, value: (text) => text.replace(/#.*|\s/g, "") }],
  [/\/smb\.conf$/, { key: (name) => lowerCase(name).replace(/\s/g, ""), section: lowerCase }],
  // The name of a subsection, which is quoted, is case-sensitive.
  [
    /(?:[/.]gitconfig|git\/config)$/,
    { key: lowerCase, section: (name) => name.replace(/^[^"]*/, lowerCase) },
  ],
  [/\/yum\.repos\.d\//, {}],
  [configparserFiles, { key: lowerCase }],
];

/** Returns the rules by which the program that reads a file compares names. */
export const getNameRules = ({ path = "" }: IniDialectSettings): NameRules =>
  nameRules.find(([files]) => files.test(path))?.[1] ?? {};

const networkdFiles = /\.(?:network|netdev|link)(?:\.d\/[^/]+)?$/;

/** Matches the sections of systemd.network(5), systemd.netdev(5) and systemd.link(5) that can be repeated. */
const networkdRecords =
  /^(?:Address|Route|RoutingPolicyRule|NextHop|Neighbor|IPv6(?:AddressLabel|\w*Prefix)|DHCPServerStaticLease|Bridge(?:FDB|MDB|VLAN)|SR-IOV|L2TPSession|MACsec\w+)$/;

/** Checks whether each section with this name is a separate record. Most programs merge such sections. */
export const isRecordSection = ({ path = "" }: IniDialectSettings, section: string): boolean =>
  /^(?:WireGuard)?Peer$/i.test(section) || (networkdFiles.test(path) && networkdRecords.test(section));

/** Returns the syntax rules for the file that a step edits. */
export function getDialect({ path = "", separator, inline_comments }: IniDialectSettings): IniDialect {
  const delimiter = !separator || separator.includes("=") ? "=" : separator.includes(":") ? ":" : " ";
  const isFree = freelyIndentedFiles.test(path) || phpFiles.test(path);
  const indentContinues = configparserFiles.test(path) ? true : isFree ? false : undefined;
  const isPostgresql = postgresqlFiles.test(path);
  return {
    delimiter: isPostgresql ? "=" : delimiter,
    isDelimiterOptional: isPostgresql,
    isSingleLine: isPostgresql || mysqlFiles.test(path),
    inlineComments: inline_comments === true,
    indentContinues,
  };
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
