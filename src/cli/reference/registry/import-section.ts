/** @module Renders the "Import" section of a resource's page, which imports the object of the page's example. */
import { describeImportIdentity, providerSchema } from "../../../core/index.ts";
import { quote } from "../../../lang/hcl/print/quote.ts";
import { formatId } from "../../../resources/framework/instance-id.ts";
import type { Kind } from "../../../resources/framework/kind.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import { code, codeBlock } from "../markdown.ts";
import { evaluateExample } from "./evaluate-example.ts";

/** Formats the example's object for the kinds whose `id` attribute is not valid in an import ID. */
const importFormats: Readonly<Record<string, (settings: PlainObject) => string>> = {
  authorized_key: ({ user, key }) => `${user}/${key}`,
  known_host: ({ name }) => `${name}`,
  mysql_grant: ({ user, database }) => `${user}@localhost/${database}/*`,
  postgresql_grant: ({ role, database, on }) => `${role}/${database}/${on}`,
  ssh_config_option: ({ user, host, name }) => `${user}/${host}/${name}`,
};

/** Returns the parts of the section, or an empty list if the type does not support import. */
export function renderImportSection(kind: Kind): readonly string[] {
  if (kind.role !== "step" || kind.import === undefined) return [];
  const { address, settings } = evaluateExample(kind);
  const object = importFormats[kind.name]?.(settings) ?? formatId(kind, settings);
  const id = `ssh://web1.example.org/${object.replace(/^\//, "")}`;
  return [
    "## Import",
    `The [import ID](../guides/existing-objects.md) has the form ${code("ssh://USER@ADDRESS:PORT/OBJECT")}, where ${code("OBJECT")} is ${describeImportIdentity(kind)}. The user and the port are optional.`,
    codeBlock("terraform", `import {\n  to = ${address}\n  id = ${quote(id)}\n}`),
    codeBlock("shell", `terraform import '${address}' '${id}'`),
    describeIdentity(kind, settings),
  ];
}

function describeIdentity({ type }: Kind, settings: PlainObject): string {
  const { attributes } = providerSchema.findIdentity!(type)!;
  const values: PlainObject = { ...settings, ssh_address: "web1.example.org" };
  const example = attributes
    .filter(({ name }) => (values[name] ?? null) !== null)
    .map(({ name }) => `${name} = ${JSON.stringify(values[name])}`);
  const names = attributes.map(({ name, isRequired }) => `${code(name)}${isRequired ? " (required)" : ""}`);
  return `With Terraform or OpenTofu 1.12 or later, the block can set ${code(`identity = { ${example.join(", ")} }`)} instead of ${code("id")}. The identity has these attributes: ${names.join(", ")}.`;
}
