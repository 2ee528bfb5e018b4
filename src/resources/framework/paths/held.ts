/**
 * @module The content of one file that others may be able to turn to something else: opened, looked at, then read.
 */
import { raw, type Script, script } from "../../../host/shell/script.ts";
import { exitOnRefusal, goTo, walk } from "../../../host/shell/walk/go.ts";
import { held } from "../../../host/shell/walk/held.ts";

/**
 * Prints a word and the content, or fails.
 *
 * @param word printed before the content
 * @param filter the command that reads it
 * @param check runs in the file's directory before `./$c3x_name` is opened, and may end the script
 */
export const printHeld = (
  path: string,
  follow: boolean,
  word: string,
  filter: Script = raw("cat"),
  check: Script = raw(""),
): Script => script`(
${walk}
${held}
${exitOnRefusal(path)}
${goTo(path, follow)}
${check}
# shellcheck disable=SC2046 # Each field of the output is an argument.
c3x_print() { c3x_is_fd_safe_to read $(c3x_stat_fd) && printf %s ${word} && ${filter} <&5; }
[ ! -L "./$c3x_name" ] && [ -f "./$c3x_name" ] && c3x_with_open_file c3x_print
)`;
