/**
 * @module Parses the reports that `c3x_report_created` prints for each directory that a built-in script creates.
 *
 * The reports share their stream with the output of other programs, such as a `validate` command that quotes a hostile
 * file. Each request therefore has a random token, and a report without that token is ignored.
 */
import { randomBytes } from "node:crypto";

interface ScriptOutput {
  readonly stdout: Buffer;
  readonly stderr: Buffer;
}

const reportPrefix = "\x1ecreated=";
const report = new RegExp(`${reportPrefix}(\\w*)(/[^\x1e]*)\x1e`, "g");

/**
 * Runs a built-in script, adds the directories that it reports to `created`, and returns its output without the reports.
 *
 * @param run runs the given script text on the host
 */
export async function collectCreatedDirectories<T extends ScriptOutput>(
  text: string,
  created: Set<string>,
  run: (text: string) => Promise<T>,
): Promise<T> {
  if (!text.includes("c3x_report_created")) return run(text);
  const token = randomBytes(8).toString("hex");
  const output = await run(`c3x_report_token=${token}\n${text}`);
  const take = (bytes: Buffer): Buffer => {
    if (!bytes.includes(reportPrefix)) return bytes;
    // Latin-1 maps each byte to one character and back.
    const rest = bytes.toString("latin1").replace(report, (_, given: string, path: string) => {
      if (given === token) created.add(Buffer.from(path, "latin1").toString("utf8"));
      return "";
    });
    return Buffer.from(rest, "latin1");
  };
  // A terminal merges the two streams.
  return { ...output, stdout: take(output.stdout), stderr: take(output.stderr) };
}
