/** @module Prepares a scan of hosts that are given by their addresses. */
import { isIP } from "node:net";
import { resolve } from "node:path";
import { loadConfiguration } from "../../compiler/index.ts";
import { findDefaultUser } from "../../host/ssh/index.ts";
import { OutputDirectory } from "../../platform/files/output-directory.ts";
import { kinds } from "../../resources/index.ts";
import { type Logins, printLogins } from "../../scan/index.ts";
import { UniqueNames } from "../../values/unique-names.ts";
import { parseDestination } from "../ad-hoc/host-source-options.ts";
import type { CommandContext } from "../command.ts";
import { type ScanDestination, scanFileMode } from "./scan-destination.ts";
import type { ScanOption } from "./scan-options.ts";

const [circuit, circuitFile] = ["scanned", "main.circuit.hcl"];

/** Throws an `OutputDirectoryError` or the file system's error if the output directory cannot be used. */
export async function prepareNewConfiguration(context: CommandContext<ScanOption>): Promise<ScanDestination> {
  const directory = context.options.value("out") ?? "scanned";
  const output = new OutputDirectory(resolve(directory));
  const logins = await getLogins(context);
  // The logins come from a circuit, so that the scan connects in the same way as every later command.
  const probe = `circuit "${circuit}" {\n${printLogins(logins, circuit)}\n}\n`;
  const withStaged = async <T>(files: ReadonlyMap<string, Buffer>, use: () => T): Promise<Awaited<T>> => {
    try {
      output.stage(new Map(), files, scanFileMode);
      return await use();
    } finally {
      output.discard();
    }
  };
  const configuration = await withStaged(new Map([[circuitFile, Buffer.from(probe)]]), () =>
    loadConfiguration(output.staging, { kinds }),
  );
  return {
    directory,
    target: {
      circuit,
      circuitFile,
      reportFile: "SCAN.md",
      secretsFile: "secrets.sops.json",
      filesDirectory: "files",
      takenVariables: [],
      logins,
    },
    read: { configuration, variables: [], diagnostics: configuration.diagnostics },
    selection: { circuits: [], limits: [] },
    isExisting: false,
    write: (files) => withStaged(files, () => output.commit()),
  };
}

async function getLogins({ options, args }: CommandContext<ScanOption>): Promise<Logins> {
  const destinations = await Promise.all(
    [...new Set(args)].map(async (text) => {
      const { user, address, port } = parseDestination(text)!;
      const become = options.flag("become") && (user ?? (await findDefaultUser(address))) !== "root";
      return { address, port, account: { user, become: become || undefined } };
    }),
  );
  const names = new UniqueNames();
  // The circuit is in another directory, from which a relative path would not lead to the file.
  const getPath = (path: string | undefined) =>
    path === undefined || path.startsWith("~") ? path : resolve(path);
  const first = destinations[0]!.account;
  const isShared = destinations.every(
    ({ account }) => account.user === first.user && account.become === first.become,
  );
  return {
    hosts: new Map(
      destinations.map(({ address, port, account }, index) => [
        names.take(isIP(address) ? `host${index + 1}` : address.replace(/[^\w.-]/g, "-")),
        { address, port, ...(!isShared && account) },
      ]),
    ),
    ssh: {
      ...(isShared && first),
      private_key_file: getPath(options.value("private-key")),
      known_hosts_file: getPath(options.value("known-hosts")),
    },
  };
}
