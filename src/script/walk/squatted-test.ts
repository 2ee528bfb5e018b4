/**
 * @module Detects an object that another user may have created in advance in a directory such as `/tmp`.
 */
import { raw, type Script } from "../script.ts";

/**
 * Defines `c3x_is_squatted PARENT OBJECT`, after `walk`. It succeeds if the parent is sticky and world-writable (0x202), and the
 * object belongs neither to root, nor to the effective user, nor to the parent's owner. Other parents cost no process.
 */
export const squattedTest: Script = raw(`c3x_is_squatted() {
  [ -k "$1" ] || return 1
  set -- $(c3x_stat "$c3x_modes" "$1" "$2")
  [ $# -ne 4 ] || { [ $((0x$2 & 0x202)) -eq $((0x202)) ] && [ "$3" != "$1" ] && ! c3x_is_trusted "$3"; }
}`);
