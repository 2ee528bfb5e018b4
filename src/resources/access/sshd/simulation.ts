/** @module Traces the host's sshd on the configuration as it will be after a change, without writing any file. */

import { type Script, script } from "../../framework/index.ts";
import { parseOption } from "../shared/openssh/config-line.ts";
import {
  getDropInPath,
  includeLine,
  includesDropIns,
  lacksInclude,
  mainFile,
  type SshdConfigLinesByPath,
  type SshdDropInSettings,
  withDropIn,
} from "./config.ts";
import { buildTraceScript, parseTrace, type SshdTrace, traceArguments } from "./trace.ts";

const standardInput = "/dev/stdin";

/** Quotes a path for an `Include` line, where it is a glob(7) pattern. */
const quotePath = (path: string): string => `"${path.replace(/[*?[]/g, "[$&]").replace(/["\\]/g, "\\$&")}"`;

/**
 * Returns a script that traces sshd with the desired drop-in. sshd reads the drop-in from its standard input. It closes
 * all other descriptors, so it reads the main file from the standard input of its parent shell.
 */
export function buildSimulationScript(files: SshdConfigLinesByPath, dropIn: SshdDropInSettings): Script {
  const [after, file] = [withDropIn(files, dropIn), getDropInPath(dropIn)];
  const dropIns = [...after.keys()]
    .filter((path) => path !== mainFile)
    .sort()
    .map((path) => (path === file ? standardInput : quotePath(path)));
  const main = (after.get(mainFile) ?? [includeLine]).map((text) => {
    const option = parseOption(text);
    return option && includesDropIns(option)
      ? text.replace(/"?[^\s"=]*sshd_config\.d\/\*[^\s"]*"?/, () => dropIns.join(" ") || "/dev/null")
      : text;
  });
  // The final `exit` keeps the shell from replacing itself with sshd.
  const run = `printf '%s\\n' "$@" | sshd ${traceArguments} -f /proc/$$/fd/0; exit`;
  return buildTraceScript(
    script`printf '%s\n' ${main.join("\n")} | sh -c ${run} sh ${after.get(file) ?? []}`,
  );
}

/** Parses the output of {@link buildSimulationScript}. Locations refer to the files that are on the host now. */
export const parseSimulation = (
  output: readonly string[],
  files: SshdConfigLinesByPath,
  dropInPath: string,
): SshdTrace =>
  parseTrace(output, (file, line) =>
    file === mainFile || /^\/proc\/\d+\/fd\/0$/.test(file)
      ? { file: mainFile, line: lacksInclude(files) ? line - 1 : line }
      : { file: file === standardInput ? dropInPath : file, line },
  );
