/** @module The interface through which the benchmark runs a tool. */
import type { Command } from "../measure.ts";

/** The hosts and credentials for a tool. It logs in as `deploy` and becomes root with sudo. */
export interface Fleet {
  readonly hosts: readonly { readonly name: string; readonly address: string; readonly port: number }[];
  readonly keyFile: string;
  readonly knownHostsFile: string;
}

export interface Tool {
  readonly name: string;
  /** Returns the workload in the tool's language, as file contents by file name. */
  files(fleet: Fleet, release: number): Readonly<Record<string, string>>;
  /** The command that applies the workload. It runs in the directory that contains the files. */
  readonly command: Command;
}

/** The connection timeout of every tool, in seconds. */
export const connectTimeout = 10;
