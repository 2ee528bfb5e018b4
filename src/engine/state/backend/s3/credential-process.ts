/**
 * @module Runs the `credential_process` of an AWS profile for the SDK. The SDK's own code has no time limit and leaves the
 * standard input open, so a program that prompts there would wait forever.
 */
import { startPermittedProgram } from "../../../../platform/process/start.ts";

/** The limit leaves time to log in with a browser or to touch a hardware key. */
const timeoutMs = 300_000;

/**
 * Runs a shell command without input, and returns its output. The caller must have checked that the command is allowed.
 *
 * @throws an error whose message omits the command, which may contain a password
 */
export function runCredentialProcess(command: string): Promise<{ readonly stdout: string }> {
  const child = startPermittedProgram(command, { shell: true, stdio: ["ignore", "pipe", "pipe"] });
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const)
    child[name].setEncoding("utf8").on("data", (text: string) => {
      output[name] = `${output[name]}${text}`.slice(-(2 ** 20));
    });
  let timer: NodeJS.Timeout;
  return new Promise<typeof output>((resolve, reject) => {
    timer = setTimeout(() => {
      child.kill();
      // A child of the shell may keep the pipes open.
      for (const pipe of [child.stdout, child.stderr]) pipe.destroy();
      reject(new Error(`credential_process did not finish within ${timeoutMs / 1000} seconds.`));
    }, timeoutMs);
    child.on("error", reject).on("close", (status) => {
      if (status === 0) resolve(output);
      else reject(new Error(`credential_process failed. ${output.stderr}`));
    });
  }).finally(() => clearTimeout(timer));
}
