/** @module Prepares a scan that adds the missing steps to the configuration in the working directory. */
import { lstatSync } from "node:fs";
import { dirname } from "node:path";
import type { Configuration } from "../../compiler/index.ts";
import { createProvider } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { selectHosts } from "../../engine/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { printBody, printExpression } from "../../lang/hcl/print/print.ts";
import { quote } from "../../lang/hcl/print/quote.ts";
import type { Attribute, Block } from "../../lang/hcl/syntax-tree.ts";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { writeFileSync } from "../../platform/files/write.ts";
import type { ScanTarget } from "../../scan/index.ts";
import type { CommandContext } from "../command.ts";
import { readConfigurationWithOptionalSecrets } from "../configuration/configuration.ts";
import { type ScanDestination, scanError, scanFileMode } from "./scan-destination.ts";
import type { ScanOption } from "./scan-options.ts";

/** Returns undefined if no argument names a host of the configuration, and the errors if the scan cannot proceed. */
export async function prepareExistingConfiguration({
  options,
  args,
}: CommandContext<ScanOption>): Promise<
  ScanDestination | { readonly problems: readonly Diagnostic[] } | undefined
> {
  if (args.every((text) => /[@:]/.test(text))) return undefined;
  const read = await readConfigurationWithOptionalSecrets(options);
  const { configuration, variables } = read;
  if (read.diagnostics.some(({ code }) => code === "no-configuration")) return undefined;
  if (hasErrors(read.diagnostics)) return { problems: read.diagnostics };
  if (configuration.circuits.length === 0) return undefined;
  const provider = createProvider({ sessions: createSessionPool() });
  const listed = await selectHosts(
    { configuration, variables, provider },
    { circuits: [], limits: [], needsLogins: false },
  );
  if (hasErrors(listed.diagnostics)) return { problems: listed.diagnostics };
  const names = [...new Set(args)];
  if (!listed.definitions.some(({ host }) => names.includes(host))) return undefined;
  const refuse = (detail: string) => ({ problems: [scanError(detail)] });
  if ((["out", "private-key", "known-hosts"] as const).some((name) => options.value(name) !== undefined))
    return refuse(
      "The scan of a configured host uses its login, and adds a circuit to the working directory. Remove -out, -private-key and -known-hosts, or specify the host as USER@ADDRESS to write a new configuration.",
    );
  for (const [circuit, hosts] of Map.groupBy(listed.definitions, (one) => one.circuit)) {
    const block = findCircuitBlock(configuration, circuit);
    if (block === undefined || !names.every((name) => hosts.some(({ host }) => host === name))) continue;
    const source = copyLogins(block, hosts.length === names.length ? undefined : names);
    const target = {
      ...chooseNames(configuration),
      takenVariables: [...configuration.variables.keys()],
      logins: { source },
    };
    return {
      directory: ".",
      target,
      read,
      selection: { circuits: [circuit], limits: names },
      isExisting: true,
      write,
    };
  }
  return refuse(
    `No circuit in this directory has all of the hosts ${formatNameList(names)}. Scan the hosts of one circuit at a time, or specify them as USER@ADDRESS to write a new configuration.`,
  );
}

const findCircuitBlock = ({ sources }: Configuration, name: string): Block | undefined =>
  sources
    .flatMap(({ body }) => body.items)
    .find(
      (item): item is Block =>
        item.kind === "block" && item.type === "circuit" && item.labels[0]?.value === name,
    );

/**
 * Returns the source of the settings with which a circuit reaches its hosts. Only a procedure can refer to them.
 * @param names the hosts to keep, or undefined for all
 */
function copyLogins({ body, labels }: Block, names: readonly string[] | undefined): string {
  const getName = (item: Attribute | Block) => (item.kind === "block" ? item.type : item.name);
  const copies = body.items
    .filter((item) =>
      ["hosts", "ssh", "trusted_users", "trusted_groups", "on_host_removed"].includes(getName(item)),
    )
    .map((item) => {
      if (item.kind === "block" || item.name !== "hosts" || names === undefined)
        return printBody({ ...body, items: [item] });
      const list = names.map(quote).join(", ");
      return `hosts = {\nfor name, one in ${printExpression(item.expression)} : name => one\nif contains([${list}], name)\n}\n`;
    });
  return [`depends_on = [circuit.${labels[0]!.value}]\n`, ...copies].join("\n").trimEnd();
}

/** Returns the first set of names that is not in use. */
function chooseNames({ circuits }: Configuration): Omit<ScanTarget, "logins" | "takenVariables"> {
  for (let number = 1; ; number++) {
    const suffix = number === 1 ? "" : `_${number}`;
    const circuit = `scanned${suffix}`;
    const paths = {
      circuitFile: `${circuit}.circuit.hcl`,
      reportFile: `SCAN${suffix}.md`,
      secretsFile: `${circuit}.sops.json`,
      filesDirectory: `files/${circuit}`,
    };
    const isTaken = Object.values(paths).some((path) => lstatSync(path, { throwIfNoEntry: false }));
    if (!isTaken && !circuits.some(({ name }) => name === circuit)) return { circuit, ...paths };
  }
}

async function write(files: ReadonlyMap<string, Buffer>): Promise<void> {
  for (const [path, content] of files) {
    makeDirectory(dirname(path));
    writeFileSync(path, content, { flag: "wx", mode: scanFileMode });
  }
}
