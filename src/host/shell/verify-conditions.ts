/**
 * @module Runs the scripts of `only_if_before`. The host keeps an empty file for each one that has succeeded, until the
 * handler is verified or restored. A repeated handler would otherwise compare with the damage of its own first attempt.
 */

import { computeShortHash } from "../../values/sha256.ts";
import library from "./private-directories.sh";
import { lines, raw, type Script, script } from "./script.ts";

const withDirectories = (body: Script): Script => script`${raw(library)}
c3x_find_private_dirs verify
${body}`;

/** Returns a script that prints the index of each condition that is met. It fails if a condition cannot be run. */
export const testConditions = (conditions: readonly string[]): Script =>
  withDirectories(script`c3x_mark() (umask 077 && mkdir -p "$1" && true >"$1/$2")
c3x_test() {
  for d in $c3x_private_dirs; do [ ! -e "$d/$2" ] || { echo "$1"; return; }; done
  printf '%s\n' "$3" | sh -n || exit
  errors=$(printf '{\n%s\n} </dev/null\n' "$3" | sh 2>&1 >/dev/null)
  case $? in
    0) ;;
    126 | 127) printf '%s\n' "$errors" >&2; exit 1 ;;
    *) return ;;
  esac
  [ -n "$c3x_private_dirs" ] || c3x_private_dirs=$(mktemp -d /var/tmp/conn3x-verify.XXXXXX) || exit
  for d in $c3x_private_dirs; do break; done
  # Another handler may remove the directory while it is empty.
  c3x_mark "$d" "$2" 2>/dev/null || c3x_mark "$d" "$2" || exit
  echo "$1"
}
${lines(conditions.map((text, index) => script`c3x_test ${index} ${computeShortHash(text)} ${text}`))}
true`);

/** Returns a script that deletes the records of some conditions, and their directory if it is empty. */
export const forgetConditions = (conditions: readonly string[]): Script =>
  withDirectories(script`for d in $c3x_private_dirs; do
  for name in ${conditions.map((text) => computeShortHash(text))}; do rm -f "$d/$name" || exit; done
  rmdir "$d" 2>/dev/null || :
done`);
