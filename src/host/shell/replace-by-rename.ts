/**
 * @module Replaces a file or symlink by renaming another file over it. Unlike plain `mv`, it does not follow a
 * destination that is a symlink to a directory.
 */
import renameOverLibrary from "./rename-over.sh";
import { raw, type Script } from "./script.ts";

/** Defines the shell function `c3x_rename FROM TO`, which replaces TO even if it is a symlink to a directory. */
export const renameOver: Script = raw(renameOverLibrary);
