/** @module Finds the files that lose a setuid bit, a setgid bit or capabilities when `recurse` changes them. */

import { raw, type Script, script } from "../../framework/index.ts";

/** A program for `sh -c` that prints each argument that has a set-ID bit or, if getcap(8) is installed, capabilities. */
const printPrivileged = String.raw`found=$(PATH=$PATH:/usr/sbin:/sbin; getcap "$@" 2>/dev/null)
for f do
  [ -u "$f" ] || [ -g "$f" ] || case $found in "$f "* | *"
$f "*) ;; *) continue ;; esac
  printf '%s/\0' "$f"
done`;

/**
 * Returns find(1) arguments that print each privileged file with a slash after its name. chown(2) clears set-ID bits
 * and capabilities, and a recursive `mode` clears set-ID bits. BusyBox skips an `-exec … +` that is in parentheses.
 *
 * @param hasOtherOwner a find(1) test that matches the files that get a new owner or group, if the step sets either
 */
export const printPrivilegedFiles = (hasOtherOwner: Script | undefined): Script =>
  script`-type f '(' -perm -4000 -o -perm -2000 ${
    hasOtherOwner ? script`-o -perm -100 ${hasOtherOwner}` : raw("")
  } ')' -exec sh -c ${printPrivileged} sh {} +`;
