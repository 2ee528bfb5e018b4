/**
 * @module Converts OpenTofu's option syntax (`-auto-approve`, `-refresh=false`, `-var 'a=b'`) to the syntax that
 * Commander expects (`--auto-approve=true`, `--refresh=false`, `--var=a=b`).
 */

/**
 * The declared option names, without dashes. They are needed to distinguish option values from positional arguments.
 */
export interface DeclaredOptionNames {
  /** The names of boolean options, which appear alone or with `=true` or `=false`. */
  readonly flags: ReadonlySet<string>;
  /** The names of options that use the next argument as their value if they are written without `=`. */
  readonly values: ReadonlySet<string>;
}

/** Maps the short name of an option to its full name. */
const shortNames: ReadonlyMap<string, string> = new Map([["K", "ask-become-pass"]]);

/** Matches an option with one or two dashes, and captures its name and any value after `=`. */
const optionPattern = /^--?(?<name>[A-Za-z][A-Za-z0-9-]*)(?:=(?<value>[\s\S]*))?$/;

/**
 * Rewrites each option in `argv` to the form `--name=value`.
 * One dash is equivalent to two, as in Go programs. Option values and arguments after `--` are never interpreted as
 * options. Unknown options keep their names, so that the parser can report them.
 */
export function normalizeArguments(
  argv: readonly string[],
  { flags, values }: DeclaredOptionNames,
): string[] {
  const normalized: string[] = [];
  for (let i = 0; i < argv.length; i++) {
    const argument = argv[i]!;
    if (argument === "--") return [...normalized, ...argv.slice(i)];
    const { name: written, value } = optionPattern.exec(argument)?.groups ?? {};
    const name = written === undefined ? undefined : (shortNames.get(written) ?? written);
    if (name === undefined || name === "h") normalized.push(argument);
    else if (flags.has(name)) normalized.push(`--${name}=${value ?? "true"}`);
    else if (value !== undefined) normalized.push(`--${name}=${value}`);
    else if (values.has(name) && i + 1 < argv.length) normalized.push(`--${name}=${argv[++i]}`);
    else normalized.push(`--${name}`);
  }
  return normalized;
}
