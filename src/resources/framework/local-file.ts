/** @module Describes the files on the controller that settings refer to. */

import type { Certificate } from "../../platform/certificates.ts";

/** The result of reading a file on the controller that a setting refers to. */
export type LocalFile =
  | {
      readonly state: "file";
      readonly sha256: string;
      readonly size: number;
      /** The content of the file, if it is valid UTF-8 and small enough to show in a plan, and has no private key. */
      readonly text?: string;
      /** Set if the file contains a private key. A file that is too large for {@link text} is not searched. */
      readonly hasPrivateKey?: true;
      /** The certificate whose expiry ends the use of the file. A large file is not searched for it either. */
      readonly certificate?: Certificate;
      /** Only the entry for {@link combinedInputs} has it. */
      readonly project?: ProjectChanges;
    }
  | { readonly state: "unreadable"; readonly why: string };

/** The inputs of an Ansible project at its last run. An object from an earlier release has only `sha256`. */
export interface StoredInputs {
  readonly sha256: string | null;
  readonly fingerprints: string | null;
  readonly others: readonly string[];
  readonly othersHash: string | null;
}

/** The differences between the files of an Ansible project and those of the stored object. */
export interface ProjectChanges {
  /** A short hash of each file, to be stored. They serve only to name the files of a later change. */
  readonly fingerprints: string;
  /** The new and the modified files. It is empty if the stored object has no fingerprints. */
  readonly changedFiles: readonly string[];
  /** The Git-ignored paths and environment variables of the last run, if at least one of them has changed. */
  readonly changedInputs: readonly string[];
}

/** Files on the controller, keyed by the path as it is written in the setting. */
export type LocalFiles = ReadonlyMap<string, LocalFile>;

/** The key of the entry that stands for all settings with `localInputs`. No path is empty. */
export const combinedInputs = "";
