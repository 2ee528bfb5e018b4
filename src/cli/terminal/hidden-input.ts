/** @module Reads secrets from the terminal without echoing them. Secrets are never read from a pipe. */
import { StringDecoder } from "node:string_decoder";
import { ReadStream } from "node:tty";
import { openSync } from "../../platform/files/write.ts";

/** Checks whether both standard input and standard error are terminals. */
export const canPromptHidden = (): boolean => process.stdin.isTTY === true && process.stderr.isTTY === true;

/**
 * Reads a line without echoing it. The prompt is written to standard error, because standard output may be redirected.
 * @returns the input, or undefined if the input ends or the user presses Ctrl-C, which also raises SIGINT as usual
 */
export const promptHidden = (question: string): Promise<string | undefined> =>
  readHiddenLine(question, process.stdin);

/** Like {@link promptHidden}, for a command whose standard input carries data. */
export async function promptOnControllingTerminal(question: string): Promise<string | undefined> {
  const terminal = openControllingTerminal();
  if (terminal === undefined) return undefined;
  try {
    return await readHiddenLine(question, terminal);
  } finally {
    terminal.destroy();
  }
}

function openControllingTerminal(): ReadStream | undefined {
  try {
    return new ReadStream(openSync("/dev/tty", "r"));
  } catch {
    return undefined;
  }
}

function readHiddenLine(question: string, stdin: ReadStream): Promise<string | undefined> {
  const { stderr } = process;
  const decoder = new StringDecoder("utf8");
  const typed: string[] = [];
  stdin.setRawMode(true);
  stderr.write(question);
  stdin.resume();
  return new Promise((resolve) => {
    const finish = (input: string | undefined): void => {
      stdin.off("data", onData);
      stdin.off("end", onEnd);
      stdin.setRawMode(false);
      stdin.pause();
      stderr.write("\n");
      resolve(input);
    };
    const onEnd = (): void => finish(undefined);
    const onData = (chunk: Buffer): void => {
      const characters = [...decoder.write(chunk)];
      for (const [at, character] of characters.entries()) {
        if (character === "\r" || character === "\n") {
          const rest = characters.slice(at + 1).join("");
          finish(typed.join(""));
          // Keep any type-ahead input for the next prompt.
          if (rest !== "") stdin.unshift(Buffer.from(rest));
          return;
        }
        if (character === "\x03") {
          finish(undefined);
          process.kill(process.pid, "SIGINT");
          return;
        }
        if (character === "\x04" && typed.length === 0) {
          finish(undefined);
          return;
        }
        editLine(typed, character);
      }
    };
    stdin.on("data", onData);
    stdin.once("end", onEnd);
  });
}

/** Applies one key to the typed characters. Backspace erases one, Ctrl-U erases all, and other control keys are ignored. */
function editLine(typed: string[], key: string): void {
  if (key === "\x7f" || key === "\b") typed.pop();
  else if (key === "\x15") typed.length = 0;
  else if (key >= " ") typed.push(key);
}
