/** @module Looks up the `ssh_config` settings for one host like ssh(1) does: the first value of each keyword wins. */
import { dirname, isAbsolute, join } from "node:path";
import { systemReason } from "../../../diagnostics/system-error.ts";
import { expandHome } from "../../../platform/files/expand-home.ts";
import { checkConfiguredPath } from "../../../platform/files/file-access-boundary.ts";
import { canonicalHostName } from "../../shell/known-hosts-name.ts";
import { readText } from "../read-local-file.ts";
import { parseConfig, type SshConfigDirective, UnclosedQuoteError } from "./config-lines.ts";
import { expandIncludePattern } from "./include-files.ts";
import { matchesPatterns } from "./patterns.ts";
import { expandTilde } from "./tokens.ts";

export const userConfig = "~/.ssh/config";

/** The system-wide `ssh_config` file, which is read after the user's file. */
export const systemConfig = "/etc/ssh/ssh_config";

/**
 * Checks whether a path is `~/.ssh/config` or `/etc/ssh/ssh_config`. These files are trusted because they do not come
 * from the repository.
 */
export const isOperatorConfig = (file: string): boolean =>
  file === systemConfig || file === expandHome(userConfig);

/**
 * Checks that the configuration is allowed to use this path as its `ssh_config` file.
 *
 * @param shown the path to show in the error
 * @throws SshConfigError if `-untrusted` forbids reading it
 */
export function checkConfigPath(path: string, shown = path): void {
  try {
    checkConfiguredPath(path, "read");
  } catch (error) {
    throw new SshConfigError(`${shown} cannot be read: ${systemReason(error)}`);
  }
}

/**
 * Returns the files that match an `Include` pattern. Errors show the pattern instead of the matched path, so that they
 * do not leak file names.
 * @param isTrusted whether the pattern comes from the default user or system `ssh_config`
 * @throws SshConfigError if `-untrusted` forbids reading one of the files
 */
export function permittedIncludes(pattern: string, isTrusted: boolean): readonly string[] {
  const files = expandIncludePattern(pattern);
  if (!isTrusted) for (const path of [pattern, ...files]) checkConfigPath(path, pattern);
  return files;
}

/** The host and user for which `ssh_config` settings are looked up. */
export interface SshConfigQuery {
  /** The host name as the user specified it. */
  readonly host: string;
  /** The remote user name, if it is set explicitly in the host's `ssh` block. */
  readonly user?: string | undefined;
  readonly localUser: string;
  readonly home: string;
  /**
   * Whether the connection uses the system's `ssh` program. If so, an `Include` path that cannot be resolved here, such
   * as `~otheruser/config`, is left for `ssh` to handle.
   */
  readonly isReadBySsh?: boolean;
}

/** The value of an `ssh_config` directive and its location. */
export interface SshConfigValue {
  readonly words: readonly string[];
  readonly raw: string;
  /** The location in the form `FILE line N`. */
  readonly at: string;
}

export interface SshConfigLookupResult {
  /** The values by lower-case keyword. Only cumulative keywords such as `IdentityFile` have more than one. */
  readonly values: ReadonlyMap<string, readonly SshConfigValue[]>;
  /** The name or address to connect to. */
  readonly hostName: string;
  /** Warnings about directives that were ignored, as complete sentences. */
  readonly warnings: readonly string[];
}

/** The error for an `ssh_config` file that cannot be read or parsed. The message names the file and the cause. */
export class SshConfigError extends Error {}

/** The keywords whose values accumulate. For all other keywords, the first value wins. */
const cumulativeKeywords = ["identityfile", "certificatefile"];

/** The maximum nesting depth of `Include`, as in OpenSSH. */
const maxIncludeDepth = 16;

/** The state of one pass over the `ssh_config` files. `Match final` causes a second pass. */
interface SshConfigPassState {
  readonly query: SshConfigQuery;
  /** The name that `Host` patterns are compared with. */
  readonly host: string;
  readonly final: boolean;
  readonly values: Map<string, SshConfigValue[]>;
  readonly warnings: Set<string>;
  /** Whether these are the default user or system `ssh_config` files, which are trusted to include any other file. */
  readonly isTrusted: boolean;
  wantsFinal: boolean;
}

/**
 * Returns the settings that the `ssh_config` files define for a host.
 * @param files the files in order of precedence. Missing files are skipped.
 * @throws SshConfigError if an existing file cannot be read or parsed
 */
export async function lookUpHostConfig(
  files: readonly string[],
  query: SshConfigQuery,
): Promise<SshConfigLookupResult> {
  const values = new Map<string, SshConfigValue[]>();
  const warnings = new Set<string>();
  const isTrusted = files.every(isOperatorConfig);
  if (!isTrusted) for (const file of files) checkConfigPath(file);
  const pass: SshConfigPassState = {
    query,
    host: query.host,
    final: false,
    isTrusted,
    values,
    warnings,
    wantsFinal: false,
  };
  for (const file of files) await applyFile(pass, file, includeBaseDirectory(file, query), true, 0);
  const hostName = resolveHostName(pass).toLowerCase();
  if (pass.wantsFinal) {
    const again: SshConfigPassState = { ...pass, host: canonicalHostName(hostName), final: true };
    for (const file of files) await applyFile(again, file, includeBaseDirectory(file, query), true, 0);
  }
  return { values, hostName, warnings: [...warnings] };
}

function resolveHostName({ values, query }: SshConfigPassState): string {
  const name = values.get("hostname")?.[0]?.words[0];
  if (name === undefined) return query.host;
  return name.replace(/%([%h])/g, (_, letter) => (letter === "h" ? query.host : "%"));
}

/** Returns the directory against which relative `Include` paths in a file are resolved. */
export const includeBaseDirectory = (file: string, { home }: Pick<SshConfigQuery, "home">): string =>
  file === systemConfig ? dirname(file) : join(home, ".ssh");

/**
 * @param active false if the `Include` directive does not apply to the host. As in OpenSSH, the file then sets no values,
 *   but its `Match final` still causes a second pass.
 */
async function applyFile(
  pass: SshConfigPassState,
  file: string,
  base: string,
  active: boolean,
  depth: number,
): Promise<void> {
  let text: string;
  try {
    text = await readText(file);
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return;
    throw new SshConfigError(`${file} cannot be read: ${systemReason(error)}`);
  }
  let applies = active;
  for (const line of parseConfigFile(text, file)) {
    const at = `${file} line ${line.line}`;
    if (line.keyword === "host") applies = active && matchesPatterns(line.words, pass.host);
    else if (line.keyword === "match") applies = evaluateMatch(pass, line, at, active);
    else if (line.keyword === "include") await applyInclude(pass, line, at, base, applies, depth);
    else if (applies) recordValue(pass, line, at);
  }
}

/**
 * Parses the content of an `ssh_config` file.
 * @throws SshConfigError with the file name and line number if a line is malformed
 */
export function parseConfigFile(text: string, file: string): readonly SshConfigDirective[] {
  try {
    return parseConfig(text);
  } catch (error) {
    if (!(error instanceof UnclosedQuoteError)) throw error;
    throw new SshConfigError(`${file} line ${error.line} is missing a closing quote`);
  }
}

/** @throws SshConfigError instead of skipping a file that `ssh` would read, because it may contain host key settings */
async function applyInclude(
  pass: SshConfigPassState,
  line: SshConfigDirective,
  at: string,
  base: string,
  active: boolean,
  depth: number,
): Promise<void> {
  if (depth >= maxIncludeDepth)
    throw new SshConfigError(
      `Include in ${at} is nested more than ${maxIncludeDepth} levels deep. Check whether a file includes itself`,
    );
  const isRequired = active && !pass.query.isReadBySsh;
  for (const word of line.words) {
    const path = expandTilde(word, pass.query);
    if (isRequired && path.startsWith("~"))
      throw new SshConfigError(
        `Include in ${at} refers to another user's home directory. Use an absolute path`,
      );
    const files = permittedIncludes(isAbsolute(path) ? path : join(base, path), pass.isTrusted);
    // OpenSSH expands these since version 9.9.
    if (isRequired && files.length === 0 && /%|\$\{/.test(word))
      throw new SshConfigError(
        `Include in ${at} uses a token or an environment variable. Use a literal path, or set transport = "openssh"`,
      );
    for (const file of files) await applyFile(pass, file, base, active, depth + 1);
  }
}

function recordValue(
  { values }: SshConfigPassState,
  { keyword, words, raw }: SshConfigDirective,
  at: string,
): void {
  const before = values.get(keyword);
  const value = { words, raw, at };
  // ProxyJump and ProxyCommand exclude each other. The first one wins, unless it is "ProxyJump none".
  const rival = { proxyjump: "proxycommand", proxycommand: "proxyjump" }[keyword];
  const rivals = rival === undefined ? undefined : values.get(rival);
  if (rivals && !(rival === "proxyjump" && rivals[0]!.raw.toLowerCase() === "none")) return;
  if (before && !cumulativeKeywords.includes(keyword)) return;
  if (before?.some((other) => other.words[0] === words[0])) return;
  values.set(keyword, [...(before ?? []), value]);
}

/**
 * Returns the value to test for a `Match` criterion, such as the remote user name for `Match user`. Returns undefined
 * if the criterion is unsupported.
 */
function criterionValue(pass: SshConfigPassState, criterion: string): string | undefined {
  switch (criterion) {
    case "host":
      return pass.final ? pass.host : resolveHostName(pass).toLowerCase();
    case "originalhost":
      return pass.query.host.toLowerCase();
    case "user":
      return pass.query.user ?? pass.values.get("user")?.[0]?.words[0] ?? pass.query.localUser;
    case "localuser":
      return pass.query.localUser;
    default:
      return undefined;
  }
}

function evaluateMatch(
  pass: SshConfigPassState,
  { words }: SshConfigDirective,
  at: string,
  active: boolean,
): boolean {
  const left = [...words];
  const unsupported: string[] = [];
  let result = active;
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    const negated = word.startsWith("!");
    const [criterion = "", inlineArgument] = splitAtEquals(negated ? word.slice(1) : word);
    const name = criterion.toLowerCase();
    if (name === "all") continue;
    if (name === "canonical" || name === "final") {
      if (name === "final") pass.wantsFinal = true;
      result &&= pass.final !== negated;
      continue;
    }
    const argument = inlineArgument ?? left.shift();
    if (argument === undefined) throw new SshConfigError(`"Match ${name}" in ${at} requires an argument`);
    const compared = criterionValue(pass, name);
    if (compared === undefined) unsupported.push(name);
    else result &&= matchesPatterns(splitPatterns(name, argument), compared) !== negated;
  }
  if (result && unsupported.length > 0) {
    pass.warnings.add(`"Match ${unsupported[0]}" in ${at} is not supported, so its block is ignored.`);
  }
  return result && unsupported.length === 0;
}

/** Splits the pattern list of a `Match` criterion. Host names are case-insensitive, but user names are not. */
const splitPatterns = (criterion: string, argument: string): string[] =>
  (criterion.endsWith("host") ? argument.toLowerCase() : argument).split(",");

/** Splits a `Match` criterion of the form `host=web*`, which is equivalent to `host web*`. */
function splitAtEquals(word: string): [string, string | undefined] {
  const at = word.indexOf("=");
  return at < 0 ? [word, undefined] : [word.slice(0, at), word.slice(at + 1)];
}
