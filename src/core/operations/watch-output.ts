/** @module Passes the output of a running operation to the progress display and to `-stream`, without an extra request to the host. */
import type { RunCommandRequest } from "../../host/ssh/index.ts";
import type { CommandOperation, ScriptOperation } from "../../resources/framework/operation.ts";
import type { ApplyRequest } from "../provider.ts";

/** The time in milliseconds from new output until it is read. Operations that end sooner cost nothing. */
const sampleDelayMs = 1000;

/** The number of bytes that are read. The earlier lines are needed to recognise a secret that spans several lines. */
const tailBytes = 16 * 1024;

export interface OutputWatchOptions {
  /** Whether to omit the host's output from logs and progress lines, because it may be sensitive. Defaults to false. */
  readonly hidesOutput?: boolean;
  /** Receives the unmasked end of the output. */
  readonly onOutput?: ((tail: string) => void) | undefined;
  readonly openOutput?: ApplyRequest["openOutput"];
}

export type OutputListeners = Pick<RunCommandRequest, "onOutput" | "onChunk">;

/** Calls `run` with the listeners for the output of an operation. */
export async function watchOutput<T>(
  operation: CommandOperation | ScriptOperation,
  options: OutputWatchOptions,
  run: (listeners: OutputListeners) => Promise<T>,
): Promise<T> {
  if (!operation.showsProgress) return run({});
  const sink = options.openOutput?.(options.hidesOutput === true);
  // A contained script relays all output of its program to stdout, and repeats some of it on stderr.
  const isRelayed = operation.do === "script" && operation.isContained === true;
  const onChunk: OutputListeners["onChunk"] =
    sink && ((stream, chunk) => (isRelayed && stream === "stderr" ? undefined : sink.write(stream, chunk)));
  try {
    return await withOutputSampling(options, (onOutput) => run({ onOutput, onChunk }));
  } finally {
    sink?.end();
  }
}

/**
 * Calls `run` with a listener that passes the end of the output to `onOutput`, at most once per second. The listener is
 * undefined if the output must not be shown.
 */
async function withOutputSampling<T>(
  { hidesOutput, onOutput }: OutputWatchOptions,
  run: (listener: RunCommandRequest["onOutput"]) => Promise<T>,
): Promise<T> {
  if (hidesOutput || onOutput === undefined) return run(undefined);
  let timer: NodeJS.Timeout | undefined;
  let readLatest: (maxBytes: number) => Buffer;
  let isRunning = true;
  const sample = (): void => {
    timer = undefined;
    const bytes = readLatest(tailBytes);
    // In streaming mode, the decoder holds back an incomplete character, which would hide the start of a secret.
    const tail = new TextDecoder().decode(bytes, { stream: true });
    // A line whose start is missing is dropped, because it may begin with the end of a secret.
    onOutput(bytes.length < tailBytes ? tail : tail.replace(/^[^\r\n]*/, ""));
  };
  try {
    return await run((readTail) => {
      readLatest = readTail;
      if (isRunning) timer ??= setTimeout(sample, sampleDelayMs);
    });
  } finally {
    isRunning = false;
    clearTimeout(timer);
  }
}
