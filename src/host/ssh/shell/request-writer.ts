/** @module Serialises requests for a fact shell, minimising the bytes sent and the processes started. */
import { sharedFragments } from "../../shell/shared-script-fragments.ts";
import type { PipelineSlot } from "./request-pipeline.ts";
import { inSubshell, requestLine, terminalRequestLine, toEvalCommand } from "./shell-command-lines.ts";

export interface ShellRequest {
  readonly script: string;
  /** Whether the script can share a subshell with other scripts (see `tidy` in `src/host/shell`). */
  readonly isTidy?: boolean | undefined;
  readonly link?: PipelineSlot | undefined;
}

/**
 * The exit status of a shared subshell that has completed all its requests. Any other status exits the fact shell, so
 * that no request waits forever.
 */
const allCompletedStatus = 99;

/** Returns a function that converts requests to shell input and numbers them from `firstId`. */
export function createRequestWriter(token: string, terminal: boolean) {
  const sent = new Set<string>();
  const abbreviate = (text: string, library: string, i: number): string => {
    if (!text.includes(library)) return text;
    const definition = sent.has(library) ? "" : `conn3x_l${i}='${library}'\n`;
    sent.add(library);
    return definition + text.split(library).join(`'"$conn3x_l${i}"'`);
  };
  return (requests: readonly ShellRequest[], firstId: number): string => {
    const lines = requests.map(({ script, isTidy, link }, i) => {
      const id = firstId + i;
      if (terminal) return terminalRequestLine(token, id, script, link);
      const [follows, isFollowed] = [requests[i - 1]?.isTidy, requests[i + 1]?.isTidy];
      if (!isTidy || !(follows || isFollowed))
        return requestLine(token, id, inSubshell(script, "nothing"), "", link);
      // With `command`, an error in an expansion or a redirection does not end the subshell.
      const line = requestLine(token, id, `cd /; set --; command ${toEvalCommand(script)}`);
      const end = `exit ${allCompletedStatus} ) </dev/null; [ $? = ${allCompletedStatus} ] || exit\n`;
      return `${follows ? "" : "( "}${line}${isFollowed ? "" : end}`;
    });
    return sharedFragments.reduce(abbreviate, lines.join(""));
  };
}
