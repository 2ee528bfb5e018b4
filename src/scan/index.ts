/** @module Converts the surveys of hosts to circuits, the files that they copy and a report. It performs no I/O. */
import { encryptSops, type SopsKey } from "../secrets/index.ts";
import type { Survey } from "../survey/index.ts";
import { toLiteralText, withTextSecret } from "./capture-file.ts";
import { captureHost } from "./capture-host.ts";
import { formatReport } from "./format-report.ts";
import { SecretLocator } from "../values/secrets/locate-secrets.ts";
import { type Layout, MergedHosts } from "./merge-hosts.ts";
import { getHostVariablesLocal, getSecretsLocal, type Logins, printCircuits } from "./print-circuit.ts";
import { splitByPurpose } from "./split-by-purpose.ts";

export { type Logins, printLogins } from "./print-circuit.ts";

/** The names and logins of the circuit to write. Paths are relative to the configuration's directory. */
export interface ScanTarget extends Pick<Layout, "filesDirectory" | "takenVariables"> {
  readonly circuit: string;
  readonly circuitFile: string;
  readonly reportFile: string;
  readonly secretsFile: string;
  readonly logins: Logins;
}

export interface ScanOutput {
  /** The files to write, by relative path. They contain the secrets that the search has missed. */
  readonly files: ReadonlyMap<string, Buffer>;
  /** The secrets that were found, by name. They must never be written in clear text or shown. */
  readonly secrets: ReadonlyMap<string, string>;
  /** The paths of the hosts' files whose text was copied, starting with those that are most likely to hold a secret. */
  readonly pathsToReview: readonly string[];
  /** The circuits that were written, with their files. */
  readonly circuits: readonly { readonly name: string; readonly file: string }[];
  readonly stepCount: number;
  readonly omissionCount: number;
}

/**
 * Generates the configuration that reproduces the hosts.
 *
 * @param surveys the surveys by host name, which must include contents
 * @param key encrypts the secrets into a file that the circuit reads. Without it, they are input variables.
 */
export function generateConfiguration(
  surveys: ReadonlyMap<string, Survey>,
  target: ScanTarget,
  key?: SopsKey,
): ScanOutput {
  const { circuit, logins } = target;
  const locator = new SecretLocator();
  const objects = [...surveys.values()].flatMap((survey) => survey.objects);
  for (const object of objects) {
    if (object.type === "file")
      locator.learn(toLiteralText(object.content) ?? "", toLiteralText(object.original));
    // If a file has a private mode and consists of one word, that word is a password.
    if (
      object.type === "file" &&
      (object.mode & 0o004) === 0 &&
      /^\S+\n?$/.test(toLiteralText(object.content) ?? "")
    )
      locator.learn(`password=${object.content}`);
    if (object.type === "cron") locator.learn(object.command);
    if (object.type === "cron variable") locator.learn(`${object.name}=${object.value}`);
  }
  const captures = [...surveys]
    .map(([host, survey]) => captureHost(host, survey, locator))
    .map((capture) => (key ? { ...capture, steps: capture.steps.map(withTextSecret) } : capture));
  const hostVariables = "source" in logins ? `local.${getHostVariablesLocal(circuit)}` : "host.vars";
  // The hosts of an existing circuit already have one purpose.
  const split = "source" in logins ? undefined : splitByPurpose(captures);
  const merged = new MergedHosts(split ?? [{ name: circuit, captures }], {
    ...target,
    hostVariables,
    secrets: key ? `local.${getSecretsLocal(circuit)}` : "var",
  });
  const variables = [...merged.secrets.values()];
  const secrets = new Map([...merged.secrets].map(([value, { name }]) => [name, value]));
  const secretsFile = key && secrets.size > 0 ? target.secretsFile : undefined;
  const suspects = new Set([
    ...objects.flatMap((object) => (object.type === "file" && object.isPrivate ? object.path : [])),
    ...variables.flatMap(({ uses }) => uses.map(({ path }) => path)),
  ]);
  const copies = merged.copies
    .toSorted((a, b) => Number(suspects.has(b.path)) - Number(suspects.has(a.path)))
    .map((copy) => ({ ...copy, path: locator.redact(copy.path) }));
  const omissions = new Map(
    captures.map(({ host, omissions: omitted }) => {
      const { dataDirectories } = surveys.get(host)!;
      const dataReason =
        "These directories hold databases, application data or software. Restore or deploy their contents separately. To capture the scripts and settings in one, scan again with `-include-path DIRECTORY`.";
      const all = [...dataDirectories.map(({ path }) => ({ subject: path, reason: dataReason })), ...omitted];
      return [host, all.map(({ subject, reason }) => ({ subject: locator.redact(subject), reason }))];
    }),
  );
  const circuits = merged.circuits.map(({ name }, index) => ({
    name,
    file: index === 0 ? target.circuitFile : `${name}.circuit.hcl`,
  }));
  const texts = printCircuits(circuit, logins, merged, secretsFile);
  return {
    circuits,
    files: new Map([
      ...merged.files,
      [target.reportFile, Buffer.from(formatReport(omissions, copies, variables, secretsFile))],
      ...(secretsFile ? [[secretsFile, Buffer.from(encryptSops(secrets, key!))] as const] : []),
      ...circuits.map(({ file }, index) => [file, Buffer.from(texts[index]!)] as const),
    ]),
    secrets,
    pathsToReview: [...new Set(copies.map(({ path }) => path))],
    stepCount: merged.circuits.flatMap(({ steps }) => steps).length,
    omissionCount: [...omissions.values()].flat().length,
  };
}
