/** @module Parses the reports that `c3x_report_created` prints for each directory that a built-in script creates. */

interface ScriptOutput {
  readonly stdout: Buffer;
  readonly stderr: Buffer;
}

const reportPrefix = "\x1ecreated=";
const report = new RegExp(`${reportPrefix}(/[^\x1e]*)\x1e`, "g");

/**
 * Removes the reports from a script's output and adds their paths to `created`. Both streams are searched, because a
 * terminal merges them.
 */
export function takeCreatedDirectories<T extends ScriptOutput>(output: T, created: Set<string>): T {
  const take = (bytes: Buffer): Buffer => {
    if (!bytes.includes(reportPrefix)) return bytes;
    // Latin-1 maps each byte to one character and back.
    const rest = bytes.toString("latin1").replace(report, (_, path: string) => {
      created.add(Buffer.from(path, "latin1").toString("utf8"));
      return "";
    });
    return Buffer.from(rest, "latin1");
  };
  return { ...output, stdout: take(output.stdout), stderr: take(output.stderr) };
}
