/**
 * @module Determines where a command such as `conn3x run` finds its hosts: in the configuration, or in `-host` or
 * `-inventory`. These options become a circuit in memory, so their hosts are validated and logged in to like all others.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { type Configuration, loadParsedFile } from "../../compiler/index.ts";
import { appendDetail, type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import type { InventoryAdvice } from "../../host/inventory/inventory-advice.ts";
import type { HostKeyAdvice } from "../../host/ssh/index.ts";
import { readText } from "../../lang/eval/functions/files.ts";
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

const inventoryAdvice = {
  wrongPassword: "-vault-password-file is missing or wrong,",
  omitHost: "Leave the host out with -limit",
  decryptionSummary: "Failed to decrypt the inventory",
  readSummary: "Failed to read the inventory",
} satisfies InventoryAdvice;

const hostKeyAdvice: HostKeyAdvice = {
  alternative:
    'Alternatively, log in to the host once with "conn3x ssh" or ssh, and confirm the fingerprint at the prompt.',
};

export interface HostSource extends ConfigurationWithVariables {
  /** The advice for hosts from the command line. By default, errors refer to the settings of a circuit. */
  readonly inventoryAdvice?: InventoryAdvice;
  readonly hostKeyAdvice?: HostKeyAdvice;
  /** Whether the only host is the destination that was passed to {@link readHostSource}. */
  readonly isDestination?: boolean;
}

/**
 * Returns the configuration that defines the hosts. Conflicting options are among its diagnostics.
 * @param destination the host to use, as with `-host`, if there is no other source of hosts
 */
export async function readHostSource(options: Options, destination?: string): Promise<HostSource> {
  const read = await readHosts(options, destination);
  const hostList = checkInventoryPath(options.value("inventory"));
  if (hostList !== undefined) return { ...read, diagnostics: [hostList] };
  const conflict = findConflict(options, isGenerated(read.configuration));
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

async function readHosts(options: Options, destination: string | undefined): Promise<HostSource> {
  if (hasCommandLineHosts(options))
    return compileCommandLineHosts(options, options.list("host").flatMap(splitDestinations));
  const read = await readConfigurationWithOptionalSecrets(options);
  const hasConfiguration = !read.diagnostics.some(({ code }) => code === "no-configuration");
  if (hasConfiguration || destination === undefined || parseDestination(destination) === undefined)
    return read;
  return { ...(await compileCommandLineHosts(options, [destination])), isDestination: true };
}

const isGenerated = ({ files }: Configuration): boolean => files[0]?.name === generatedFile;

/** Returns an error for Ansible's way to list hosts, as in `-i web1,`. */
function checkInventoryPath(path: string | undefined): Diagnostic | undefined {
  if (!path?.includes(",") || existsSync(path)) return undefined;
  return errorDiagnostic(
    "invalid-option-value",
    "Invalid value for option -inventory",
    `No file or directory is named ${quote(path)}. To list hosts, use -host ${splitDestinations(path).join(",")} instead.`,
  );
}

/** Returns the part of the request for `selectHosts` that all commands share. */
export const readHostSelection = (options: Options) => ({
  circuits: options.list("circuit"),
  isWholeInventory: options.value("inventory") !== undefined,
});

/** Removes the locations in a generated circuit from diagnostics. */
export const withoutGeneratedSource = (diagnostics: readonly Diagnostic[]): readonly Diagnostic[] =>
  diagnostics.map((diagnostic) => {
    const { range, ...rest } = diagnostic;
    return range?.file.name === generatedFile ? rest : diagnostic;
  });

function findConflict(options: Options, isWithoutConfiguration: boolean): string | undefined {
  const hasInventory = options.value("inventory") !== undefined;
  if (hasInventory && options.list("host").length > 0)
    return "-host cannot be combined with -inventory. To select some hosts of the inventory, use -limit.";
  if (!hasInventory && options.value("vault-password-file") !== undefined)
    return "-vault-password-file applies only to -inventory. Add that option, or remove this one.";
  if (isWithoutConfiguration) return undefined;
  const login = (["user", "private-key", "known-hosts"] as const).find(
    (name) => options.value(name) !== undefined,
  );
  return (
    login &&
    `-${login} applies only to -host and -inventory. For the hosts of a configuration, use the circuit's ssh block.`
  );
}

async function compileCommandLineHosts(
  options: Options,
  destinations: readonly string[],
): Promise<HostSource> {
  const inventory = options.value("inventory");
  const hosts =
    inventory === undefined
      ? printDestinations(destinations)
      : printInventoryCall(inventory, options.value("vault-password-file"));
  const ssh = printSettings({
    user: options.value("user"),
    private_key_file: options.value("private-key"),
    known_hosts_file: options.value("known-hosts"),
  });
  const file = new SourceFile(generatedFile, `circuit "all" {\nhosts = ${hosts}\nssh ${ssh}\n}\n`);
  const { body, comments } = parseFile(file);
  const configuration = await loadParsedFile(".", { file, body, comments }, { kinds });
  const diagnostics = [
    ...configuration.diagnostics,
    ...checkPasswordFile(options.value("vault-password-file")),
  ];
  return { configuration, variables: [], diagnostics, inventoryAdvice, hostKeyAdvice };
}

/** Reports an unreadable file before the generated circuit reads it, because that error would name a function. */
function checkPasswordFile(path: string | undefined): readonly Diagnostic[] {
  if (path === undefined) return [];
  const text = readText(resolve("."), path, ". Check -vault-password-file");
  if (typeof text === "string") return [];
  return [errorDiagnostic("invalid-function-argument", inventoryAdvice.readSummary, `${text.error}.`)];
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
