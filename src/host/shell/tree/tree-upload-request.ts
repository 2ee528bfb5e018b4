/** @module Describes the entries of a directory tree that are uploaded in one stream. */

/** The existing directory that receives the entries, and the ownership of all new files and directories. */
export interface TreeDestination {
  /** The absolute path on the host. */
  readonly root: string;
  /** The owner's name or UID. The default is the same as for `PutFileRequest.owner`. */
  readonly owner: string | undefined;
  readonly group: string | undefined;
}

/**
 * One entry to write. Only files can replace an existing entry.
 *
 * @template Content the description of a file's content
 */
export type TreeUploadEntry<Content> = {
  /** The path relative to the root. A new directory precedes its entries. */
  readonly name: string;
} & (
  | { readonly type: "file"; readonly mode: number; readonly content: Content; readonly isNew: boolean }
  | { readonly type: "directory"; readonly mode: number }
  | { readonly type: "link"; readonly target: string }
);
