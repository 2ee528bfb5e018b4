/**
 * @module Builds POSIX `sh` scripts in which every interpolated value is quoted.
 *
 * ```ts
 * script`stat -c %a -- ${path}`            // A string becomes one quoted word.
 * script`rm -f -- ${["a b", "c"]}`          // An array becomes several words.
 * script`if ${test}; then echo yes; fi`     // A Script is inserted verbatim.
 * script`dir=\${path%/*}`                   // An escaped ${…} is passed to the shell without the backslash.
 * ```
 *
 * All other backslashes are passed to the shell unchanged.
 */

/**
 * The symbol that identifies a {@link Script}. It uses `Symbol.for`, so that scripts are also recognised if a plug-in
 * bundles its own copy of this module.
 */
const isShellText: unique symbol = Symbol.for("conn3x.script") as never;

/** Shell code that is safe to run. Create instances with {@link script} or {@link raw}. */
export class Script {
  readonly [isShellText] = true;
  readonly text: string;
  readonly isTidy: true | undefined;

  /**
   * @param isTidy whether the script leaves the shell's state unchanged, so that it can share a subshell with other
   *   read-only scripts. See {@link tidy}.
   */
  constructor(text: string, isTidy?: true) {
    this.text = text;
    this.isTidy = isTidy;
  }
}

/** A value that can be interpolated into a `script` template. */
export type Interpolated = string | number | readonly string[] | Script;

/**
 * Builds a {@link Script} from a template literal. Interpolated strings are quoted, and scripts are inserted verbatim.
 */
export function script(strings: TemplateStringsArray, ...values: readonly Interpolated[]): Script {
  let text = literal(strings.raw[0]!);
  values.forEach((value, i) => {
    text += interpolate(value) + literal(strings.raw[i + 1]!);
  });
  return new Script(text);
}

/** Removes the backslashes that a template literal requires before `${` and backquotes. */
const literal = (raw: string): string => raw.replace(/\\(\$\{|`)/g, "$1");

/** Creates a script from shell code without quoting it. Never pass input from a user or a host. */
export const raw = (text: string): Script => new Script(text);

/**
 * Marks a read-only script as safe to run in the same subshell as other scripts, which saves a process on the host.
 *
 * The script must not exit or change shell options, traps, file descriptors, `IFS` or the environment, unless it does
 * so in a nested subshell. It must also set each variable before reading it, except for a cache that
 * adjacent scripts share, as in `path-survey.sh`.
 */
export const tidy = ({ text }: Script): Script => new Script(text, true);

/** Joins scripts with newlines. */
export const lines = (scripts: readonly Script[]): Script =>
  new Script(scripts.map((s) => s.text).join("\n"));

/**
 * Quotes a string so that a POSIX shell parses it as a single word.
 *
 * @throws RangeError if `text` contains a NUL character, which a shell word cannot represent
 */
export function quote(text: string): string {
  if (text.includes("\0")) throw new RangeError("a shell word cannot contain a NUL character");
  return /^[A-Za-z0-9_./:=@%+,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

function interpolate(value: Interpolated): string {
  if (typeof value === "number") return String(value);
  if (typeof value === "string") return quote(value);
  return isShellText in value ? value.text : value.map(quote).join(" ");
}
