/**
 * @module Converts requests into input for a host's persistent shell, minimising the bytes sent and the processes
 * started.
 */
import { sharedFragments } from "../../shell/shared-script-fragments.ts";
import type { RequestPipelinePosition } from "./request-pipeline.ts";
import { inSubshell, requestLine, terminalRequestLine, toEvalCommand } from "./shell-command-lines.ts";

export interface ShellRequest {
  readonly script: string;
  /** Whether the script can share a subshell with other scripts (see `tidy` in `src/host/shell`). */
  readonly isTidy?: boolean | undefined;
  /** Whether the script is a single line of valid shell code that does not need `eval`, which would quote it again. */
  readonly isCommandLine?: boolean;
  readonly link?: RequestPipelinePosition | undefined;
}

/**
 * The exit status with which a subshell signals that it ran its whole batch of scripts. On any other status, the parent
 * shell exits too, so that Conn3x does not wait forever for the missing results.
 */
const allCompletedStatus = 99;

/** Returns a function that converts requests to shell input and numbers them from `firstId`. */
export function createRequestWriter(token: string, terminal: boolean) {
  const defined = new Set<string>();
  let definitions = "";
  /** Replaces the shared fragments in a request with references, and adds the definitions that the shell lacks. */
  const abbreviate = (line: string, { isCommandLine }: ShellRequest): string =>
    sharedFragments.reduce((text, { escaped, library }, i) => {
      const parts = text.split(escaped);
      if (parts.length === 1) return text;
      // A command line passes its script to another shell, which does not inherit functions. On a terminal, the
      // shell may expand aliases and history in unquoted code.
      const isFunction = library !== undefined && !isCommandLine && !terminal;
      const name = `conn3x_${isFunction ? "f" : "l"}${i}`;
      if (!defined.has(name))
        definitions += isFunction ? `${name}() {\n${library}\n}\n` : `${name}='${escaped}'\n`;
      defined.add(name);
      return parts.join(isFunction ? name : `'"$${name}"'`);
    }, line);
  return (requests: readonly ShellRequest[], firstId: number): string => {
    const lines = requests.map(({ script, isTidy, isCommandLine, link }, i) => {
      const id = firstId + i;
      if (terminal) return terminalRequestLine(token, id, script, link);
      if (isCommandLine) return requestLine(token, id, `( ${script} ) </dev/null`, "", link);
      const [follows, isFollowed] = [requests[i - 1]?.isTidy, requests[i + 1]?.isTidy];
      if (!isTidy || !(follows || isFollowed))
        return requestLine(token, id, inSubshell(script, "nothing"), "", link);
      // The `command` prefix keeps an expansion or redirection error from terminating the subshell, which other scripts
      // share.
      const line = requestLine(token, id, `cd /; set --; command ${toEvalCommand(script)}`);
      const end = `exit ${allCompletedStatus} ) </dev/null; [ $? = ${allCompletedStatus} ] || exit\n`;
      return `${follows ? "" : "( "}${line}${isFollowed ? "" : end}`;
    });
    definitions = "";
    const text = lines.map((line, i) => abbreviate(line, requests[i]!)).join("");
    return definitions + text;
  };
}
