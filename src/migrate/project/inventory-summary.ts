/** @module Reads an inventory to find out which variables it defines. Its values never reach the output. */
import { dirname, join } from "node:path";
import { quote } from "../../lang/hcl/print/quote.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { call, type Expr, object, reference } from "../expression/expr.ts";
import { abandon } from "../migration-error.ts";
import { findNamedPath, ProjectFiles } from "./project-files.ts";

/** The result of evaluating HCL. `isSensitive` checks the part of the value below some attributes. */
type EvaluationResult =
  | { readonly value: Plain; isSensitive(attributes: readonly string[]): boolean }
  | { readonly error: string }
  | undefined;

/**
 * Evaluates HCL source. The result is undefined if it depends on a host, or on a reference without a definition.
 *
 * @param define returns the source of `var.NAME`, `local.NAME` or `host.NAME`
 */
export type HclEvaluator = (
  source: string,
  define: (root: string, name: string) => string | undefined,
  /** Receives the path of each file or directory that the evaluation accesses. */
  onRead?: (path: string) => void,
) => EvaluationResult;

interface InventoryHost {
  readonly groups: readonly string[];
  readonly vars: PlainObject;
  /** The connection settings that determine the effective user, such as `user` and `become`. */
  readonly login: PlainObject;
  /** Whether the path of the host's private key is relative. */
  readonly hasRelativeKey: boolean;
  /** The variables that contain vaulted data. */
  readonly secrets: readonly string[];
}

export interface InventorySummary {
  readonly hosts: ReadonlyMap<string, InventoryHost>;
  /** The names that the templates in the inventory mention. */
  readonly mentioned: ReadonlySet<string>;
  readonly needsPassword: boolean;
  /** Whether a host may have a sensitive variable or login setting. */
  readonly hasSecrets: boolean;
  /** Builds the call that reads the inventory, with paths that a function has converted. */
  toCall(convertPath: (path: string) => string): Expr;
}

/** Matches the variables that hold login secrets, which an inventory accepts only together with a vault password. */
const loginSecret = /\bansible_((ssh_|become_|sudo_|su_)?pass(word)?|(ssh_)?private_key(_passphrase)?)\b/;

/** The password of an inventory that has no encrypted data. */
const noPassword = "";

/** Finds the files of an inventory, which needs no vault password. */
export function locateInventory(
  given: string,
  { directory: playbookDirectory }: { directory: string },
  deferred: ReadonlySet<string>,
) {
  const path = findNamedPath(given) ?? abandon(`The inventory ${given} does not exist.`);
  const files = new ProjectFiles(dirname(path), [playbookDirectory], undefined);
  const folders = [dirname(path), playbookDirectory].flatMap((base) => [
    join(base, "group_vars"),
    join(base, "host_vars"),
  ]);
  const paths = [
    ...(files.typeOf(path) === "file" ? [path] : files.list(path)),
    ...folders.flatMap((one) => files.list(one)),
  ];
  const text = paths.map((one) => files.read(one).toString()).join("\n");
  const needsPassword = text.includes("$ANSIBLE_VAULT;");
  const defer = [...deferred].sort();
  const toCall = (convertPath: (path: string) => string): Expr => {
    const options = object({
      playbook_dir: convertPath(playbookDirectory),
      vault_password: needsPassword
        ? reference("var.vault_password")
        : loginSecret.test(text)
          ? noPassword
          : undefined,
      defer: defer.length > 0 ? reference(JSON.stringify(defer)) : undefined,
    });
    return call("map", "provider::conn3x::ansible_inventory", convertPath(path), options);
  };
  return { paths, text, needsPassword, toCall };
}

/** @throws MigrationError if the inventory is invalid, or is encrypted and there is no password */
export function summarizeInventory(
  { text, needsPassword, toCall }: ReturnType<typeof locateInventory>,
  { files: projectFiles }: { files: ProjectFiles },
  { evaluate, vaultPassword }: { evaluate: HclEvaluator; vaultPassword: string | undefined },
): InventorySummary {
  const password = vaultPassword === undefined ? undefined : quote(vaultPassword);
  // The paths are checked afterwards, because the inventory turns the error of a lookup into an unevaluated value.
  const readPaths = new Set<string>();
  const result = evaluate(
    toCall((one) => one).source,
    () => password,
    (one) => void readPaths.add(one),
  );
  for (const one of readPaths) projectFiles.checkIndirectRead(one);
  if (result === undefined)
    abandon(
      "The inventory contains data that is encrypted with Ansible Vault. Pass -vault-password-file, so that the names of its variables can be read.",
    );
  if ("error" in result) abandon(`Failed to read the inventory. ${result.error}`);
  const hosts = Object.entries(result.value as PlainObject).map(([name, host]): [string, InventoryHost] => {
    const { groups, vars } = host as unknown as InventoryHost;
    return [
      name,
      {
        groups,
        vars,
        login: Object.fromEntries(
          Object.entries(host as PlainObject).filter(
            ([key, value]) => value !== null && /^(user|port|transport|become(_user|_method)?)$/.test(key),
          ),
        ),
        hasRelativeKey: /^[^~/]/.test(String((host as PlainObject).private_key_file ?? "")),
        secrets: Object.keys(vars).filter((key) => needsPassword && result.isSensitive([name, "vars", key])),
      },
    ];
  });
  const templates = text.match(/\{[{%].*?[}%]\}/gs) ?? [];
  return {
    hosts: new Map(hosts),
    mentioned: new Set(templates.flatMap((one) => one.match(/\w+/g) ?? [])),
    needsPassword,
    hasSecrets: needsPassword || loginSecret.test(text),
    toCall,
  };
}
