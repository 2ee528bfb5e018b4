/**
 * @module Changes a file or directory with a tool that follows links, where somebody else may exchange its name meanwhile.
 */
import { type Script, script } from "../../../host/shell/script.ts";
import { held } from "../../../host/shell/walk/held.ts";
import { goToHolder, into } from "../directories/enter.ts";

/**
 * Calls `c3x_act` with `.` inside a directory, or with the descriptor of a file that is held open. Root's symbolic links are
 * followed. What another user may have moved or linked to there is refused.
 * @param action defines `c3x_act`
 * @param deed what the action amounts to, as `c3x_may` has it
 */
export const changeHeld = (
  path: string,
  action: Script,
  deed = "give",
): Script => script`${goToHolder(path, true)}
${held}
${into}
${action}
c3x_on_file() { c3x_held ${deed} $(c3x_facts) || c3x_refuse "$c3x_why"; c3x_act /proc/self/fd/5; }
if [ -d "./$c3x_name" ]; then
  c3x_into
  c3x_may_here ${deed} || c3x_refuse "$c3x_why"
  c3x_act .
elif [ -z "$c3x_shared" ]; then c3x_act "./$c3x_name"
elif [ -f "./$c3x_name" ]; then c3x_open c3x_on_file
else c3x_refuse 'is neither a file nor a directory, and others can change its directory'; fi`;
