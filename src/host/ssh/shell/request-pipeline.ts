/**
 * @module Pipelines changes, so that each is sent without waiting for the previous result. The fact shell counts a
 * pipeline's successful requests in a variable and runs a request only if its position matches. It therefore skips all
 * requests after a failure, and a new shell never resumes a pipeline in the middle.
 */

/** The ID of a pipeline and the zero-based position of a request in it. */
export interface PipelineSlot {
  readonly chain: number;
  readonly position: number;
}

/** Allocates the next position in a pipeline each time it is called. */
export type RequestPipeline = () => PipelineSlot;

let pipelineCount = 0;

export function createRequestPipeline(): RequestPipeline {
  const chain = pipelineCount++;
  let position = 0;
  return () => ({ chain, position: position++ });
}

/** The status of a skipped request. It is outside the range of real exit statuses. */
export const skippedStatus = 1000;

/**
 * Wraps a command so that it only runs if all earlier requests in its pipeline have succeeded.
 * @param command a command that stores its exit status in `conn3x_r`
 */
export function guardWithPipeline(command: string, link: PipelineSlot | undefined): string {
  if (link === undefined) return command;
  const done = `conn3x_c${link.chain}`;
  const run = `${command}; [ $conn3x_r != 0 ] || ${done}=${link.position + 1}`;
  return `if [ "\${${done}-0}" = ${link.position} ]; then ${run}; else conn3x_r=${skippedStatus} conn3x_e=; fi`;
}
