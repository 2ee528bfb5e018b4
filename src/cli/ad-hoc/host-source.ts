/**
 * @module Determines where a command such as `conn3x run` finds its hosts: in the configuration, or in `-host` or
 * `-inventory`. These options become a circuit in memory, so their hosts are validated and logged in to like all others.
 */
import { type Configuration, loadParsedFile } from "../../compiler/index.ts";
import { appendDetail, type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { parseFile } from "../../lang/hcl/parse/parse.ts";
import { quote } from "../../lang/hcl/print/quote.ts";
import { kinds } from "../../resources/index.ts";
import { UniqueNames } from "../../values/unique-names.ts";
import type { ParsedOptions } from "../command-line/option.ts";
import {
  type ConfigurationWithVariables,
  readConfigurationWithOptionalSecrets,
} from "../configuration/configuration.ts";
import {
  type HostSourceOption,
  hasCommandLineHosts,
  parseDestination,
  splitDestinations,
} from "./host-source-options.ts";

type Options = ParsedOptions<HostSourceOption>;

/** The name of the generated source. Diagnostics never quote it, because the user has not written it. */
const generatedFile = "<command line>.circuit.hcl";

/** Returns the configuration that defines the hosts. Conflicting options are among its diagnostics. */
export async function readHostSource(options: Options): Promise<ConfigurationWithVariables> {
  const read = hasCommandLineHosts(options)
    ? await compileCommandLineHosts(options)
    : await readConfigurationWithOptionalSecrets(options);
  const conflict = findConflict(options);
  if (conflict !== undefined)
    return {
      ...read,
      diagnostics: [errorDiagnostic("conflicting-options", "Conflicting options", conflict)],
    };
  const advice = "To use hosts without a configuration, add -host web1,web2 or -inventory PATH.";
  return {
    ...read,
    diagnostics: read.diagnostics.map((one) =>
      one.code === "no-configuration" ? appendDetail(one, advice) : one,
    ),
  };
}

/** Returns the part of the request for `selectHosts` that all commands share. */
export const readHostSelection = (options: Options) => ({
  circuits: options.list("circuit"),
  isWholeInventory: options.value("inventory") !== undefined,
});

/** Rewrites the diagnostics about a generated circuit in the terms of the command line. */
export function describeWithoutSource(
  diagnostics: readonly Diagnostic[],
  { files }: Configuration,
): readonly Diagnostic[] {
  return files[0]?.name === generatedFile ? diagnostics.map(rewriteDiagnostic) : diagnostics;
}

function rewriteDiagnostic(diagnostic: Diagnostic): Diagnostic {
  const { range, ...rest } = diagnostic;
  if (rest.code === "login-secret-not-decrypted") {
    const detail = rest.detail.replace(
      "vault_password is wrong",
      "-vault-password-file is missing or wrong,",
    );
    return { ...rest, summary: "Failed to decrypt the inventory", detail };
  }
  if (range?.file.name !== generatedFile) return diagnostic;
  const cause = rest.detail.replace(
    /^(?:Call to function "[^"]*" failed|Invalid value for "path" parameter): /,
    "",
  );
  const detail = cause
    .replace(/; this function works only .*/s, ". Check -vault-password-file.")
    .replace("Leave the host out of the circuit", "Leave the host out with -limit");
  return { ...rest, detail, ...(cause !== rest.detail && { summary: "Failed to read the inventory" }) };
}

function findConflict(options: Options): string | undefined {
  const hasInventory = options.value("inventory") !== undefined;
  if (hasInventory && options.list("host").length > 0)
    return "-host cannot be combined with -inventory. To select some hosts of the inventory, use -limit.";
  if (!hasInventory && options.value("vault-password-file") !== undefined)
    return "-vault-password-file applies only to -inventory. Add that option, or remove this one.";
  if (hasCommandLineHosts(options)) return undefined;
  const login = (["user", "private-key", "known-hosts"] as const).find(
    (name) => options.value(name) !== undefined,
  );
  return (
    login &&
    `-${login} applies only to -host and -inventory. For the hosts of a configuration, use the circuit's ssh block.`
  );
}

async function compileCommandLineHosts(options: Options): Promise<ConfigurationWithVariables> {
  const inventory = options.value("inventory");
  const hosts =
    inventory === undefined
      ? printDestinations(options.list("host").flatMap(splitDestinations))
      : printInventoryCall(inventory, options.value("vault-password-file"));
  const ssh = printSettings({
    user: options.value("user"),
    private_key_file: options.value("private-key"),
    known_hosts_file: options.value("known-hosts"),
  });
  const file = new SourceFile(generatedFile, `circuit "all" {\nhosts = ${hosts}\nssh ${ssh}\n}\n`);
  const { body, comments } = parseFile(file);
  const configuration = await loadParsedFile(".", { file, body, comments }, { kinds });
  return { configuration, variables: [], diagnostics: configuration.diagnostics };
}

/** An empty password decrypts nothing, but lets the inventory supply login secrets such as `ansible_become_password`. */
function printInventoryCall(path: string, passwordFile: string | undefined): string {
  const password = passwordFile === undefined ? '""' : `sensitive(trimspace(file(${quote(passwordFile)})))`;
  return `provider::conn3x::ansible_inventory(${quote(path)}, { vault_password = ${password} })`;
}

/** Prints a map of hosts. Each is named after its address, and after its user and port too if it shares the address. */
function printDestinations(texts: readonly string[]): string {
  const destinations = [...new Set(texts)].map((text) => ({ text, settings: parseDestination(text)! }));
  const byAddress = Map.groupBy(destinations, ({ settings }) => settings.address);
  const names = new UniqueNames();
  const entries = destinations.map(({ text, settings }) => {
    const isShared = byAddress.get(settings.address)!.length > 1;
    const name = names.take((isShared ? text : settings.address).replaceAll(/[^\w.-]/g, "_"));
    return `${quote(name)} = ${printSettings(settings)}\n`;
  });
  return `{\n${entries.join("")}}`;
}

function printSettings(settings: Readonly<Record<string, string | number | undefined>>): string {
  const lines = Object.entries(settings)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name} = ${typeof value === "string" ? quote(value) : value}\n`);
  return `{\n${lines.join("")}}`;
}
