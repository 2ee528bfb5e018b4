/**
 * @module Reads, writes and deletes the file that freezes a host (rule P8). `docs/reference/formats.md` describes its format.
 */

import { type Script, script } from "./script.ts";

export const freezePath = "/var/lib/conn3x-freeze";

/** The content of a freeze file. Parsed strings are short and safe to print. */
export interface Freeze {
  readonly by?: string | undefined;
  /** The expiry by the host's clock, such as `2027-01-04T17:00:00Z`. */
  readonly until?: string | undefined;
  /** The reason, which is empty if the file has none or cannot be read. */
  readonly reason: string;
}

/** The maximum length of a reason, in characters. */
export const maxReasonLength = 200;

/**
 * The script whose output {@link parseFreeze} reads. It opens only a regular file, because a FIFO would block and a link
 * could expose a secret. The content is printed in hexadecimal, so that it cannot imitate other lines of a response.
 */
export const printFreeze: Script = script`if [ -e ${freezePath} ] || [ -h ${freezePath} ]; then
echo "freeze $(date +%s)$([ -h ${freezePath} ] || [ ! -f ${freezePath} ] || od -An -v -tx1 -N1024 ${freezePath} | tr -d '\n')"
fi 2>/dev/null`;

/** Formats a time in milliseconds as the value of `until`. */
export const formatExpiry = (time: number): string => new Date(time).toISOString().replace(/\.\d+Z$/, "Z");

/**
 * Returns the freeze in the output of {@link printFreeze}, or undefined if there is none or it has expired. An invalid
 * expiry becomes part of the reason, so a mistake never lifts a freeze.
 */
export function parseFreeze(output: string): Freeze | undefined {
  const [, now, hex] = /^freeze (\d*)(.*)$/m.exec(output) ?? [];
  if (hex === undefined) return undefined;
  const content = Buffer.from(hex.replaceAll(" ", "").slice(0, 2048), "hex").toString("utf8");
  const lines = content.split("\n").map((line) => line.trim());
  const take = (name: string, isValid = (_value: string) => true) => {
    const index = lines.findIndex((line) => line.startsWith(name) && isValid(line.slice(name.length)));
    return index < 0 ? undefined : lines.splice(index, 1)[0]!.slice(name.length);
  };
  const until = take("until: ", (time) => Date.parse(time) >= 0 && formatExpiry(Date.parse(time)) === time);
  if (until !== undefined && Date.parse(until) <= Number(now) * 1000) return undefined;
  const clean = (text: string) =>
    [...text.replace(/[\p{C}\p{Zl}\p{Zp}]/gu, "?")].slice(0, maxReasonLength).join("");
  const by = take("by: ");
  return { by: by && clean(by), until, reason: clean(lines.filter(Boolean).join(" ")) };
}

/** Returns a phrase such as `frozen by alice@laptop until 2027-01-04T17:00:00Z: INC-42`. */
export const describeFreeze = ({ by, until, reason }: Freeze): string =>
  `frozen ${by ? `by ${by} ` : ""}${until ? `until ${until}` : "with no expiry"}${reason && `: ${reason}`}`;

/** The script that lifts a freeze. */
export const deleteFreeze: Script = script`rmdir ${freezePath} 2>/dev/null || rm -f ${freezePath}`;

/** Returns a script that replaces the file atomically. Every login must be able to read the expiry. */
export function writeFreeze({ by, until, reason }: Freeze): Script {
  const lines = [...(by ? [`by: ${by}`] : []), ...(until ? [`until: ${until}`] : []), reason];
  return script`t=$(mktemp /var/lib/.conn3x-XXXXXX) || exit
{ printf '%s\n' ${lines} >"$t" && chmod 644 "$t" && { [ ! -d ${freezePath} ] || ${deleteFreeze}; } &&
  mv -f "$t" ${freezePath}; } || { rm -f "$t"; exit 1; }`;
}
