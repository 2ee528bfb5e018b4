/** @module Helps to compare an entry in a system file with a step that edits the file. */
import { applyEdit } from "../../resources/framework/text/file-edit.ts";
import type { PathRequirement } from "../objects/path-conflicts.ts";
import type { Claimant, FileEditor } from "./instance-claims.ts";

/** Returns the content of a file with an entry in effect. */
export type EntryEdit = (content: Buffer) => Buffer;

/** Returns a key that identifies a file by its resolved path and its host. */
export const getFileKey = ({ path, host }: PathRequirement): string => `${path} ${host}`;

/** The content on which entries and edits are compared. */
export const emptyFile = Buffer.alloc(0);

/** Returns the content after a step's edit. A refused edit leaves the content unchanged. */
export const applyEditOrKeep = ({ kind, object }: FileEditor<Claimant>, content: Buffer): Buffer =>
  applyEdit(kind, object, content) ?? content;
