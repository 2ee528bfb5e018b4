/** @module Describes the files on the controller that settings refer to. */

/** The result of reading a file on the controller that a setting refers to. */
export type LocalFile =
  | {
      readonly state: "file";
      readonly sha256: string;
      readonly size: number;
      /** The content of the file, if it is valid UTF-8 and small enough to show in a plan. */
      readonly text?: string;
    }
  | { readonly state: "unreadable"; readonly why: string };

/** Files on the controller, keyed by the path as it is written in the setting. */
export type LocalFiles = ReadonlyMap<string, LocalFile>;

/** The key of the entry that stands for all settings with `localInputs`. No path is empty. */
export const combinedInputs = "";
