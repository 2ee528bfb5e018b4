/**
 * @module Sends a sequence of changes to a host without waiting for each result. The remote shell counts the successful
 * changes in a variable, and runs a change only if its position equals that count. As a result, all changes after a
 * failure are skipped, and a restarted shell never resumes in the middle of a sequence.
 */

/**
 * Locates a request in a sequence that is sent without waiting for results. `chain` is the ID of the sequence, and
 * `position` is the zero-based index.
 */
export interface RequestPipelinePosition {
  readonly chain: number;
  readonly position: number;
}

/** Returns the next position in a sequence of requests that are sent without waiting for each other's results. */
export type RequestPipeline = (() => RequestPipelinePosition) & Pick<RequestPipelinePosition, "chain">;

let pipelineCount = 0;

export function createRequestPipeline(): RequestPipeline {
  const chain = pipelineCount++;
  let position = 0;
  return Object.assign(() => ({ chain, position: position++ }), { chain });
}

/**
 * The status that the remote shell reports for a request that it skipped because an earlier request failed. Real exit
 * statuses never exceed 255.
 */
export const skippedStatus = 1000;

/**
 * Wraps a command so that it only runs if all earlier requests in its pipeline have succeeded.
 * @param command a command that stores its exit status in `conn3x_r`
 */
export function skipAfterFailure(command: string, link: RequestPipelinePosition | undefined): string {
  if (link === undefined) return command;
  const done = `conn3x_c${link.chain}`;
  const run = `${command}; [ $conn3x_r != 0 ] || ${done}=${link.position + 1}`;
  return `if [ "\${${done}-0}" = ${link.position} ]; then ${run}; else conn3x_r=${skippedStatus} conn3x_e=; fi`;
}
