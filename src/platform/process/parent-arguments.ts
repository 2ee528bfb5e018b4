/** @module Reads the command line of the process that started this one. */
import { readRegular } from "../files/read-regular.ts";
import { mayStartPrograms, runProgramSync } from "./start.ts";

/**
 * Returns the arguments of the parent process, starting with the program, or an empty list if they are unavailable. On
 * systems without `/proc`, such as macOS, an argument that contains a space is returned as several arguments.
 */
export async function readParentArguments(): Promise<readonly string[]> {
  try {
    return (await readRegular(`/proc/${process.ppid}/cmdline`)).toString().split("\0").slice(0, -1);
  } catch {
    if (!mayStartPrograms()) return [];
    const args = ["-ww", "-o", "args=", "-p", String(process.ppid)];
    const { status, stdout } = runProgramSync("ps", args, { encoding: "utf8" });
    return status === 0 ? stdout.trim().split(" ") : [];
  }
}
