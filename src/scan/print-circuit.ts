/** @module Prints the circuit files of a scan. */
import { formatText } from "../lang/hcl/format/format.ts";
import { quote } from "../lang/hcl/print/quote.ts";
import { type Literal, phases, type Section } from "./capture.ts";
import {
  type MergedCircuit,
  type MergedHandler,
  type MergedHosts,
  type MergedStep,
  printLiteral,
} from "./merge-hosts.ts";
import { toFileName } from "./names.ts";

/** Settings by name. Those that are undefined are not printed. */
type LiteralSettings = Readonly<Record<string, Literal | undefined>>;

/** The hosts of the circuit, and the way to log in to them. */
export type Logins =
  | { readonly hosts: ReadonlyMap<string, LiteralSettings>; readonly ssh: LiteralSettings }
  /** The arguments and blocks of an existing circuit, as HCL source. */
  | { readonly source: string };

/** The name of the local value with the variables of hosts that another circuit defines. */
export const getHostVariablesLocal = (circuit: string): string => `${circuit}_vars`;

/** The name of the local value with the decrypted secrets. */
export const getSecretsLocal = (circuit: string): string => `${circuit}_secrets`;

const printEntries = (entries: Iterable<readonly [string, string]>): string =>
  [...entries].map(([name, expression]) => `${name} = ${expression}\n`).join("");

const printSettings = (settings: LiteralSettings): string =>
  printEntries(
    Object.entries(settings).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, printLiteral(value)] as const],
    ),
  );

const printKey = (host: string): string => (/^[a-z]\w*$/i.test(host) && host !== "for" ? host : quote(host));

/** Prints the arguments and blocks of a circuit that define its hosts. */
export function printLogins(
  logins: Logins,
  circuit: string,
  variables?: MergedHosts["hostVariables"],
): string {
  if ("source" in logins) {
    const hosts = [...(variables ?? [])];
    if (hosts.every(([, vars]) => vars.size === 0)) return `${logins.source}\n`;
    const entries = printEntries(hosts.map(([host, vars]) => [printKey(host), `{\n${printEntries(vars)}}`]));
    return `${logins.source}\n\nlocals {\n${getHostVariablesLocal(circuit)} = try({\n${entries}}[host.name], {})\n}\n`;
  }
  return `hosts = ${printHosts(logins.hosts, variables)}\n${printSsh(logins.ssh)}`;
}

function printHosts(
  all: ReadonlyMap<string, LiteralSettings>,
  variables?: MergedHosts["hostVariables"],
): string {
  const hosts = [...all].map(([host, settings]) => {
    const vars = variables?.get(host);
    return [
      printKey(host),
      `{\n${printSettings(settings)}${vars?.size ? `vars = {\n${printEntries(vars)}}\n` : ""}}`,
    ] as const;
  });
  return `{\n${printEntries(hosts)}}`;
}

function printSsh(settings: LiteralSettings): string {
  const ssh = printSettings(settings);
  return ssh && `\nssh {\n${ssh}}\n`;
}

const getHeading = ({ phase, service }: Section): string =>
  service === undefined ? phases[phase] : `${phases[phase]}: ${toFileName(service)}`;

function printCircuit({ name: circuit, steps: all, handlers }: MergedCircuit, logins: string): string {
  const printCondition = (when: string | undefined) => (when === undefined ? "" : `when = ${when}\n`);
  const printStep = ({ name, kind, when, settings, notify }: MergedStep): string => {
    const references = [...new Set(notify.map((one) => `handler.${handlers.get(one.name)!.name}`))];
    const notification = references.length === 0 ? "" : `notify = [${references.join(", ")}]\n`;
    return `step "${name}" {\n${printCondition(when)}${kind} {\n${printEntries(settings)}}\n${notification}}\n`;
  };
  const printHandler = ({ name, kind, when, settings }: MergedHandler): string =>
    `handler "${name}" {\n${printCondition(when)}${kind} {\n${printSettings(settings)}}\n}\n`;
  const parts = [
    logins,
    ...[...Map.groupBy(all, ({ section }) => getHeading(section))].flatMap(([heading, steps]) => [
      `# ${heading}\n`,
      ...steps.map(printStep),
    ]),
    ...(handlers.size > 0 ? ["# Handlers\n", ...[...handlers.values()].map(printHandler)] : []),
  ];
  return `circuit "${circuit}" {\n${parts.join("\n")}}\n`;
}

/**
 * Prints one file for each circuit, in the canonical format. The first also declares the hosts and the secrets, which come
 * from `secretsFile` or else from input variables.
 * @param circuit the name from which the names of the local values are derived
 */
export function printCircuits(
  circuit: string,
  logins: Logins,
  merged: MergedHosts,
  secretsFile: string | undefined,
): readonly string[] {
  const variables = [...merged.secrets.values()].map(({ name, uses }) => {
    const { path, place } = uses[0]!;
    const description =
      place === undefined ? `The content of ${path} in Base64.` : `The secret in ${path} (${place}).`;
    return `variable "${name}" {\ndescription = ${quote(description)}\ntype = string\nsensitive = true\nephemeral = true\n}\n`;
  });
  const secrets =
    secretsFile === undefined
      ? variables
      : [`locals {\n${getSecretsLocal(circuit)} = provider::conn3x::sops(${quote(secretsFile)})\n}\n`];
  const [first, ...purposes] = merged.circuits as [MergedCircuit, ...MergedCircuit[]];
  if (purposes.length === 0 || "source" in logins)
    return [
      formatText(
        [printCircuit(first, printLogins(logins, circuit, merged.hostVariables)), ...secrets].join("\n"),
      ),
    ];
  const ssh = printSsh(logins.ssh);
  const inventory = `locals {\nhosts = ${printHosts(logins.hosts, merged.hostVariables)}\n}\n`;
  const printPurpose = (purpose: MergedCircuit): string => {
    const hosts = `{ for name in ${printLiteral(purpose.hosts)} : name => local.hosts[name] }`;
    return printCircuit(purpose, `depends_on = [circuit.${first.name}]\n\nhosts = ${hosts}\n${ssh}`);
  };
  const main = [inventory, printCircuit(first, `hosts = local.hosts\n${ssh}`), ...secrets].join("\n");
  return [main, ...purposes.map(printPurpose)].map((text) => formatText(text));
}
