/** @module Formats the report of a scan, which lists the copies to review, the secrets, and everything that was not captured. */
import { sanitizeLine } from "../diagnostics/terminal-text.ts";
import type { Omission } from "./capture.ts";
import type { Copy, SecretVariable } from "./merge-hosts.ts";

/** Formats a string from a host as a code span, in which Markdown and HTML have no effect. */
const code = (text: string): string => `\`${sanitizeLine(text).replaceAll("`", "'")}\``;

const secretsAdvice = `The circuit needs these variables. To have their values written to an encrypted file, scan again with \`-age-recipient\`.
Otherwise, copy them from the host. For a whole file, run:

\`\`\`sh
conn3x fetch PATH -limit HOST -out ~/fetched
export TF_VAR_NAME="$(openssl base64 -A -in ~/fetched/HOST/PATH)"
\`\`\`

For a part of a file, set \`TF_VAR_NAME\` to the text that the variable replaces. To keep the values, put them into a variables file that
is encrypted with sops or age. If a value is not a secret, write it into the step or template and delete the variable.`;

const reviewAdvice = `The search for secrets relies on patterns, and misses some. The text of these files was copied unencrypted, so read each copy before you
commit it. Files that are private on the host, or in which another secret was found, come first. In the circuit, also read the commands of
cron jobs and the options of mounts.`;

const blindSpots = `A copy can also differ in these ways, of which the scan finds no record. Compare it with the original before you rely on it.

- Packages that are not held get their latest versions. A step that installs recommended packages installs all of them.
- Files and accounts that a package's scripts create, such as /etc/motd, come back if they were deleted. So do the files from /etc/skel, which system accounts never get.
- Links of packages, such as /bin/sh, get their stock targets. Links to BusyBox or into /usr/share, and unchanged copies of the files there, are missing.
- Alternatives that were registered by hand for a packaged program are missing, unless they were also selected.
- Locked passwords, password ageing, the owners of symbolic links, ACLs, debconf answers and the entries of dpkg-statoverride are missing.
- Nothing outside the surveyed paths is compared, unless the configuration names it.`;

/** Formats the report as Markdown. The omissions must not contain secrets. `secretsFile` holds the values of the secrets. */
export function formatReport(
  omissions: ReadonlyMap<string, readonly Omission[]>,
  copies: readonly Copy[],
  secrets: readonly SecretVariable[],
  secretsFile: string | undefined,
): string {
  const reviews = [...Map.groupBy(copies, ({ path }) => path)].map(
    ([path, some]) =>
      `- [ ] ${code(path)}: ${some.map(({ location, isInline }) => `${isInline ? "step " : ""}${code(location)}`).join(", ")}`,
  );
  const variables = secrets.flatMap(({ name, uses }) =>
    uses.map(
      ({ host, path, place }) =>
        `- ${code(name)}: ${code(path)} on ${code(host)}, ${place ?? "the whole file"}`,
    ),
  );
  const introduction =
    secretsFile === undefined
      ? ["## Secrets to supply", secretsAdvice]
      : [
          "## Encrypted secrets",
          `The circuit reads these values from ${code(secretsFile)}. A whole file is in Base64 unless it is listed as text. To review the values, run \`sops decrypt --output-type yaml\`. To change a value, run \`sops edit\`.`,
        ];
  const hosts = [...omissions].flatMap(([host, all]) => [
    `## Not captured on ${code(host)}`,
    ...(all.length === 0 ? ["Everything that the scan found was captured."] : []),
    ...[...Map.groupBy(all, ({ reason }) => reason)].flatMap(([reason, some]) => [
      reason,
      some.map(({ subject }) => `- ${code(subject)}`).join("\n"),
    ]),
  ]);
  return `${[
    "# Scan report",
    "The circuit reproduces the configuration of the hosts, but none of their data. It never includes SSH host keys, the machine ID or the files that packages generate.",
    ...(reviews.length > 0 ? ["## Files to review", reviewAdvice, reviews.join("\n")] : []),
    ...(variables.length > 0 ? [...introduction, variables.join("\n")] : []),
    "## Not visible to a scan",
    blindSpots,
    ...hosts,
  ].join("\n\n")}\n`;
}
