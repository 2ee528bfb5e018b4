/** @module Runs `ssh-keygen -Y`, which creates and verifies SSH signatures. Source: ssh-keygen(1). */
import {
  isExecutionForbidden,
  isProgramMissing,
  startPermittedProgram,
} from "../../platform/process/start.ts";
import { TrustError } from "./trust-error.ts";

/** The purposes of signatures. A signature is valid only in the namespace for which it was created. */
export const signatureNamespaces = { bundle: "conn3x-bundle", approval: "conn3x-approval" } as const;

export type SignaturePurpose = keyof typeof signatureNamespaces;

export interface SshKeygenResult {
  readonly isSuccess: boolean;
  readonly stdout: string;
  /** The last lines of the standard error output, joined to one line. */
  readonly reason: string;
}

const program = "ssh-keygen";

/**
 * Runs `ssh-keygen -Y` with a message on its standard input. The program reads a passphrase from the terminal itself.
 * @throws TrustError if the program is missing, or for signing if `-no-exec` or `-untrusted` is set
 */
export async function runSshKeygen(
  args: readonly string[],
  message: string,
  environment: NodeJS.ProcessEnv = process.env,
): Promise<SshKeygenResult> {
  // A worker with -no-exec must still verify signatures.
  if (args[0] === "sign" && isExecutionForbidden()) throw executionForbiddenError();
  const child = startPermittedProgram(program, ["-Y", ...args], { env: environment });
  let [stdout, stderr] = ["", ""];
  child.stdout?.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  child.stderr?.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  // The program exits without reading the message if it rejects the key or the signature.
  child.stdin?.on("error", () => {}).end(message);
  const status = await new Promise<number>((resolve, reject) => {
    child.on("error", (error) => reject(isProgramMissing(program, error) ? missingProgramError() : error));
    // A signal is no verdict on the signature, so the caller may retry.
    child.on("close", (code, signal) => (code === null ? reject(killedError(signal)) : resolve(code)));
  });
  if (/^usage: ssh-keygen/m.test(stderr)) throw missingProgramError();
  const lines = stderr.split(/[\r\n]+/).filter((line) => line !== "" && !line.startsWith("Signing data"));
  return { isSuccess: status === 0, stdout, reason: lines.slice(-3).join("; ").slice(0, 600) };
}

const killedError = (signal: string | null): Error =>
  Object.assign(new Error(`${program} was terminated by ${signal}`), { code: "EINTR", syscall: "spawn" });

const missingProgramError = (): TrustError =>
  new TrustError(
    "ssh-keygen-not-found",
    "Missing ssh-keygen",
    "Bundles and approvals are signed and verified with ssh-keygen from OpenSSH 8.9 or later, which was not found on the PATH. Install the OpenSSH client (the package openssh-client or openssh-clients).",
  );

const executionForbiddenError = (): TrustError =>
  new TrustError(
    "signing-not-allowed",
    "Cannot sign with -no-exec or -untrusted",
    "A signature lets the configuration run on the workers with their keys and without the restrictions of these options. Use -local, or review the configuration and run the command without the option.",
  );
