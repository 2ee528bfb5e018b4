/** A copy that a host has kept of content that Conn3x did not write, before a step overwrote or deleted it. */
export interface FileCopy {
  /** The path of the original file. It comes from the host, so escape it before displaying it. */
  readonly path: string;
  /** The name of the copy in its store, such as `20270108T221738Z-aB3xYz`. */
  readonly id: string;
  /** The directory of the store, which depends on the effective user. */
  readonly directory: string;
}
