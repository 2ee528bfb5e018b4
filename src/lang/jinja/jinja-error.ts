/** A position in a template file, or in the file that contains a template string. Lines start at 1, and 0 means none. */
export interface JinjaLocation {
  readonly file: string;
  readonly line: number;
}

/**
 * The cause of a {@link JinjaError}.
 * - `syntax`: the template is invalid.
 * - `undefined`: a variable, attribute or item does not exist.
 * - `unsupported`: Ansible may accept the template, but Conn3x does not implement the feature.
 * - `limit`: the template needs too much time or memory.
 * - `file`: a file is missing, unreadable or outside the search path.
 * - `invalid`: an operation failed, as it would in Ansible.
 * - `sensitive`: a secret was withheld in order to find the public parts of the result. Users never see this kind.
 */
export type JinjaErrorKind =
  "syntax" | "undefined" | "unsupported" | "limit" | "file" | "invalid" | "sensitive";

/** An error in a template. The message never contains the value of a variable. */
export class JinjaError extends Error {
  readonly kind: JinjaErrorKind;
  /** One or more complete sentences, without the location. */
  readonly reason: string;
  readonly file: string;
  readonly line: number;

  constructor(kind: JinjaErrorKind, reason: string, { file, line }: JinjaLocation) {
    super(`${file}${line === 0 ? "" : `:${line}`}: ${reason}`);
    this.kind = kind;
    this.reason = reason;
    this.file = file;
    this.line = line;
  }
}
