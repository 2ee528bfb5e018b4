/**
 * @module The text of the requests to one fact shell, in few bytes and for few processes.
 */
import { repeatedPassages } from "../../shell/repeated-passages.ts";
import type { PipelineSlot } from "./request-pipeline.ts";
import { inSubshell, requestLine, terminalRequestLine, toEvalCommand } from "./shell-lines.ts";

export interface ShellRequest {
  readonly script: string;
  /** Whether it needs no subshell of its own: see `tidy` in `src/host/shell`. */
  readonly isTidy?: boolean | undefined;
  readonly link?: PipelineSlot | undefined;
}

/** The status of a shared subshell that has answered all its requests. After any other the shell ends, so that nobody waits. */
const allCompletedStatus = 99;

/** @returns a function that gives the lines for requests, which are numbered from `firstId` */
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
    return repeatedPassages.reduce(abbreviate, lines.join(""));
  };
}
