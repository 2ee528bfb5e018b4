/**
 * @module OpenTofu's spelling of options (`-auto-approve`, `-refresh=false`, `-var 'a=b'`) made into the one that the
 * command-line parser knows (`--auto-approve=true`, `--refresh=false`, `--var=a=b`).
 */

/** What is needed to distinguish values of options from arguments. Names are without dashes. */
export interface OptionNames {
  /** Options that are given alone or with `=true` or `=false`. */
  readonly flags: ReadonlySet<string>;
  /** Options that take the next argument as their value when they have no `=`. */
  readonly values: ReadonlySet<string>;
}

/** Short names of options. */
const shortNames: ReadonlyMap<string, string> = new Map([["K", "ask-become-pass"]]);

/** An option of one or two dashes: its name, and its value when it is given with `=`. */
const optionPattern = /^--?(?<name>[A-Za-z][A-Za-z0-9-]*)(?:=(?<value>[\s\S]*))?$/;

/**
 * Single and double dashes mean the same, as for Go programs. An option's own value is never looked at, whatever it
 * looks like. Options that are not known keep their name, so that the parser can complain about them. What follows
 * `--` is left alone.
 */
export function normalizeArguments(argv: readonly string[], { flags, values }: OptionNames): string[] {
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
