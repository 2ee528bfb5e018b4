/**
 * @module Renames a file or link over another one without following a link to a directory.
 */
import renameOverLibrary from "./rename-over.sh";
import { raw, type Script } from "./script.ts";

/** Defines `c3x_rename FROM TO`. */
export const renameOver: Script = raw(renameOverLibrary);
