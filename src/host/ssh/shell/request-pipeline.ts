/**
 * @module Changes that are sent without waiting for each other's answers. The fact shell counts the successes of a chain in a
 * variable and runs only the request whose turn it is: none after a failure, and none in a shell that has not seen the start.
 */

/** A request's position in its chain, from 0. */
export interface PipelineSlot {
  readonly chain: number;
  readonly position: number;
}

/** Returns the next link at each call. */
export type RequestPipeline = () => PipelineSlot;

let pipelineCount = 0;

export function createRequestPipeline(): RequestPipeline {
  const chain = pipelineCount++;
  let position = 0;
  return () => ({ chain, position: position++ });
}

/** The status of a request that did not run. No process can have it. */
export const skippedStatus = 1000;

/** @param command sets `conn3x_r` to its status */
export function guardWithPipeline(command: string, link: PipelineSlot | undefined): string {
  if (link === undefined) return command;
  const done = `conn3x_c${link.chain}`;
  const run = `${command}; [ $conn3x_r != 0 ] || ${done}=${link.position + 1}`;
  return `if [ "\${${done}-0}" = ${link.position} ]; then ${run}; else conn3x_r=${skippedStatus} conn3x_e=; fi`;
}
