/**
 * @module What `ssh_config` files say about one host, as ssh(1) would find it: the first value of each keyword counts.
 */
import { dirname, isAbsolute, join } from "node:path";
import { systemReason } from "../../../diagnostics/system-error.ts";
import { checkConfiguredPath } from "../../../platform/files/boundary.ts";
import { canonicalHostName } from "../../shell/known-hosts-name.ts";
import { expandHome } from "../login/resolve-login.ts";
import { readText } from "../read-text.ts";
import { type ConfigLine, parseConfig, UnclosedQuoteError } from "./config-lines.ts";
import { expandIncludePattern } from "./include-files.ts";
import { matchesPatterns } from "./patterns.ts";
import { expandTilde } from "./tokens.ts";

export const userConfig = "~/.ssh/config";

/** Read after the user's own file. */
export const systemConfig = "/etc/ssh/ssh_config";

/** Returns whether a file is one that `ssh` reads by default, which a checkout cannot have supplied. */
export const isOperatorConfig = (file: string): boolean =>
  file === systemConfig || file === expandHome(userConfig);

/**
 * Checks that a checkout may name a file as an `ssh_config` file.
 *
 * @param shown the name in the error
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
 * Returns the files that an `Include` pattern matches. An error names the pattern, because it must not reveal other file names.
 *
 * @param isTrusted whether the pattern comes from the operator's own files
 * @throws SshConfigError if `-untrusted` forbids reading one of the files
 */
export function permittedIncludes(pattern: string, isTrusted: boolean): readonly string[] {
  const files = expandIncludePattern(pattern);
  if (!isTrusted) for (const path of [pattern, ...files]) checkConfigPath(path, pattern);
  return files;
}

/** Whom the files are asked about. */
export interface ConfigQuery {
  /** The name as the user gave it. */
  readonly host: string;
  /** The user to log in as, where that was given and need not be looked up. */
  readonly user?: string | undefined;
  readonly localUser: string;
  readonly home: string;
  /** Whether `ssh` reads the files too, and so follows an `Include` that this module cannot resolve. */
  readonly isReadBySsh?: boolean;
}

/** One value and where it stands. */
export interface ConfigValue {
  readonly words: readonly string[];
  readonly raw: string;
  /** `FILE line N`. */
  readonly at: string;
}

export interface ConfigLookupResult {
  /** By keyword in lower case; several values only for keywords that add up. */
  readonly values: ReadonlyMap<string, readonly ConfigValue[]>;
  /** The name or address to connect to. */
  readonly hostName: string;
  /** Whole sentences: what stands there and is not honoured. */
  readonly warnings: readonly string[];
}

/** A file that is there and is of no use: its message says which, and why. */
export class SshConfigError extends Error {}

/** Keywords whose values add up instead of the first one winning. */
const cumulativeKeywords = ["identityfile", "certificatefile"];

/** How deep files may include one another, as in OpenSSH. */
const maxIncludeDepth = 16;

/** One pass over the files: everything that changes meanwhile. */
interface LookupPass {
  readonly query: ConfigQuery;
  /** The name that `Host` patterns are compared with. */
  readonly host: string;
  readonly final: boolean;
  readonly values: Map<string, ConfigValue[]>;
  readonly warnings: Set<string>;
  /** Whether the files are the operator's own, which may include any other file. */
  readonly isTrusted: boolean;
  wantsFinal: boolean;
}

/**
 * @param files in the order in which they count; those that are not there say nothing
 * @throws SshConfigError when a file is there and cannot be read
 */
export async function lookUpHostConfig(
  files: readonly string[],
  query: ConfigQuery,
): Promise<ConfigLookupResult> {
  const values = new Map<string, ConfigValue[]>();
  const warnings = new Set<string>();
  const isTrusted = files.every(isOperatorConfig);
  if (!isTrusted) for (const file of files) checkConfigPath(file);
  const pass: LookupPass = {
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
    const again: LookupPass = { ...pass, host: canonicalHostName(hostName), final: true };
    for (const file of files) await applyFile(again, file, includeBaseDirectory(file, query), true, 0);
  }
  return { values, hostName, warnings: [...warnings] };
}

function resolveHostName({ values, query }: LookupPass): string {
  const name = values.get("hostname")?.[0]?.words[0];
  if (name === undefined) return query.host;
  return name.replace(/%([%h])/g, (_, letter) => (letter === "h" ? query.host : "%"));
}

/** Where relative names of Include are looked for. */
export const includeBaseDirectory = (file: string, { home }: Pick<ConfigQuery, "home">): string =>
  file === systemConfig ? dirname(file) : join(home, ".ssh");

async function applyFile(
  pass: LookupPass,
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
    if (line.keyword === "host") applies = matchesPatterns(line.words, pass.host);
    else if (line.keyword === "match") applies = evaluateMatch(pass, line, at);
    else if (!applies) continue;
    else if (line.keyword === "include") await applyInclude(pass, line, file, base, depth);
    else recordValue(pass, line, at);
  }
}

/** @throws SshConfigError */
export function parseConfigFile(text: string, file: string): readonly ConfigLine[] {
  try {
    return parseConfig(text);
  } catch (error) {
    if (!(error instanceof UnclosedQuoteError)) throw error;
    throw new SshConfigError(`${file} line ${error.line} is missing a closing quote`);
  }
}

async function applyInclude(
  pass: LookupPass,
  line: ConfigLine,
  from: string,
  base: string,
  depth: number,
): Promise<void> {
  if (depth >= maxIncludeDepth) {
    pass.warnings.add(
      `${from} line ${line.line}: Include is ignored because it is nested more than ${maxIncludeDepth} levels deep.`,
    );
    return;
  }
  for (const word of line.words) {
    const path = expandTilde(word, pass.query);
    if (path.startsWith("~") && !pass.query.isReadBySsh)
      throw new SshConfigError(
        `Include in ${from} line ${line.line} refers to another user's home directory. Use an absolute path`,
      );
    for (const file of permittedIncludes(isAbsolute(path) ? path : join(base, path), pass.isTrusted)) {
      await applyFile(pass, file, base, true, depth + 1);
    }
  }
}

function recordValue({ values }: LookupPass, { keyword, words, raw }: ConfigLine, at: string): void {
  const before = values.get(keyword);
  const value = { words, raw, at };
  // Whichever of the two comes first keeps the other from counting, except for "ProxyJump none".
  const rival = { proxyjump: "proxycommand", proxycommand: "proxyjump" }[keyword];
  const rivals = rival === undefined ? undefined : values.get(rival);
  if (rivals && !(rival === "proxyjump" && rivals[0]!.raw.toLowerCase() === "none")) return;
  if (before && !cumulativeKeywords.includes(keyword)) return;
  if (before?.some((other) => other.words[0] === words[0])) return;
  values.set(keyword, [...(before ?? []), value]);
}

/** Criteria that take an argument here; what they are compared with. */
function criterionValue(pass: LookupPass, criterion: string): string | undefined {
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

function evaluateMatch(pass: LookupPass, { words }: ConfigLine, at: string): boolean {
  const left = [...words];
  const unsupported: string[] = [];
  let result = true;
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

/** Names of hosts are the same in capitals, those of users are not. */
const splitPatterns = (criterion: string, argument: string): string[] =>
  (criterion.endsWith("host") ? argument.toLowerCase() : argument).split(",");

/** `host=web*` as well as `host web*`. */
function splitAtEquals(word: string): [string, string | undefined] {
  const at = word.indexOf("=");
  return at < 0 ? [word, undefined] : [word.slice(0, at), word.slice(at + 1)];
}
