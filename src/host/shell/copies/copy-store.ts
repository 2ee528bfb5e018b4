/** @module Locates the copies that a host keeps of content that Conn3x did not write. */

import privateDirectoriesLibrary from "../private-directories.sh";
import { lines, raw, type Script } from "../script.ts";
import copyStoreLibrary from "./copy-store.sh";

/** Defines `c3x_find_copy_stores`, `c3x_enter_copy` and `c3x_print_copy`. */
export const copyStoreFunctions: Script = lines([raw(privateDirectoriesLibrary), raw(copyStoreLibrary)]);

/** A find(1) pattern for the name of a directory that holds copies outside the store. */
export const localCopiesPattern = ".conn3x-copies.??????";

/** Matches the ID of a copy, which begins with the host's time in UTC. */
export const copyIdFormat = /^\d{8}T\d{6}Z-[A-Za-z0-9]{6}$/;
