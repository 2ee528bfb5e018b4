/** @module Renders the Markdown reference page for a step or handler type, such as `file` or `service`. */

import type { KindReference } from "../../resources/framework/kind.ts";
import { maintenanceRecordType } from "../../revision/handlers/maintenance-action.ts";
import { listPublicAttributes } from "../../values/schema/attribute-flags.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { kindLimits } from "./kind-limits.ts";
import { code, codeBlock, page } from "./markdown.ts";
import { listAttributes, listSettings, type RowFormatter, type SchemaRow } from "./settings-tables.ts";
import {
  findSharedEntries,
  formatSharedLinks,
  type ReferenceEntry,
  type SharedEntries,
} from "./shared-entries.ts";

/**
 * Checks whether a resource type is `conn3x_facts`, which gathers host facts. Users never declare it as a step. It is
 * added automatically when the configuration references `host.facts`.
 */
export const isFacts = ({ type }: KindReference): boolean => type === "conn3x_facts";

/** Checks whether a resource type is the record of a `maintenance` block, which only the compiler declares. */
export const isMaintenanceRecord = ({ type }: KindReference): boolean => type === maintenanceRecordType;

/** Returns the title of the reference page for a step or handler type, such as "Step `file`" or "Handler `service`". */
export function formatKindTitle(kind: KindReference): string {
  if (isFacts(kind)) return `Facts: ${code("host.facts")}`;
  const { name, role } = kind;
  return role === "action" ? `Handler ${code(getHandlerBlockName(name))}` : `Step ${code(name)}`;
}

/** Returns the HCL block name for a handler type. For example, users write `service_action` as a `service` block. */
export const getHandlerBlockName = (name: string): string => name.replace(/_action$/, "");

/** Returns the first sentence of a description, for use as a summary in lists. */
export const firstSentence = (text: string): string =>
  /^.*?[.:](?= |$)/s.exec(text)?.[0].replace(/:$/, ".") ?? text;

export function getKindPagePath(kind: KindReference): string {
  if (isFacts(kind)) return "facts.md";
  const { name, role } = kind;
  return role === "action" ? `handlers/${getHandlerBlockName(name)}.md` : `steps/${name}.md`;
}

/**
 * Splits the public attributes of a kind into the part that its block accepts and the settings that only its resource has,
 * because a circuit expresses them outside that block.
 */
export function splitSettings(kind: KindReference): Record<"block" | "resourceOnly", ResourceSchema> {
  const { schema, role } = kind;
  const names = isFacts(kind)
    ? []
    : role === "action"
      ? ["when", "triggers", "restore_on_failure"]
      : ["when"];
  const select = (isResourceOnly: boolean): ResourceSchema => ({
    ...schema,
    attributes: Object.fromEntries(
      listPublicAttributes(schema).filter(([name]) => names.includes(name) === isResourceOnly),
    ),
  });
  return { block: select(false), resourceOnly: select(true) };
}

/** Returns the path and the content of each kind's page, and of the page with the settings that many kinds share. */
export function renderKindPages(
  kinds: readonly KindReference[],
  formatRows: RowFormatter,
): readonly [string, string][] {
  const findShared = (part: "block" | "resourceOnly", minimumPages: number): SharedEntries =>
    findSharedEntries(
      kinds.map((kind) => {
        const schema = splitSettings(kind)[part];
        return [
          formatKindName(kind),
          [...listSettings(schema), ...listAttributes(schema)]
            .filter(({ isEssential }) => !isEssential)
            .map(toEntry),
        ];
      }),
      minimumPages,
    );
  const shared = findShared("block", 6);
  const sharedPage = page(
    "# Shared settings and attributes",
    "These settings and read-only attributes have the same meaning in many [kinds](README.md#steps-and-handlers). If the page of a kind describes a name itself, that description applies instead.",
    "Set `when` in the enclosing [`step` block](language.md#the-step-block). The [`check` and `verify`](lifecycle.md#handlers) blocks of a handler run before and after its action.",
    "Unless its page states otherwise, a step of the kind `KIND` compiles to a `conn3x_KIND` resource with the same settings.",
    "A *path role* determines [which users may control a path](kind-api.md#settings-that-hold-a-path-on-the-host).",
    "## Settings and attributes of kinds",
    ...shared.sections,
    "## Settings that Conn3x fills in",
    "Only the compiled resources have these settings. In a circuit, you cannot set them in the block of a kind.",
    ...findShared("resourceOnly", 1).sections,
  );
  return [
    ["settings.md", sharedPage],
    ...kinds.map((kind): [string, string] => [
      getKindPagePath(kind),
      renderKindPage(kind, shared, formatRows),
    ]),
  ];
}

const formatKindName = ({ role, name }: KindReference): string =>
  role === "action" ? `the ${code(getHandlerBlockName(name))} handler` : code(name);

const toEntry = ({ name, type, description }: SchemaRow): ReferenceEntry => ({
  name,
  text: `(${type}) ${description}`,
});

/** The page that describes each nested block, relative to `docs/reference`. */
const blockPages = Object.entries({
  ssh: "ssh.md",
  drift: "drift.md",
  check: "lifecycle.md#handlers",
  verify: "lifecycle.md#handlers",
});

function renderKindPage(kind: KindReference, shared: SharedEntries, formatRows: RowFormatter): string {
  const { schema, example } = kind;
  const { block } = splitSettings(kind);
  const root = isFacts(kind) ? "" : "../";
  const limits = kind.role === "step" ? kindLimits[kind.name] : undefined;
  const isShared = (row: SchemaRow): boolean => !row.isEssential && shared.has(toEntry(row));
  const place = {
    label: isFacts(kind) ? code("host.facts") : formatKindName(kind),
    path: getKindPagePath(kind),
  };
  const describeRows = (title: string, label: string, rows: readonly SchemaRow[]): readonly string[] => [
    formatRows(
      title,
      rows.filter((row) => !isShared(row)),
      place,
    ),
    formatSharedLinks(
      label,
      rows.filter(isShared).map(({ name }) => name),
      `${root}settings.md`,
    ),
  ];
  const blocks = blockPages
    .filter(([name]) => name in schema.blocks)
    .map(([name, path]) => `[${code(name)}](${root}${path})`);
  return page(
    `# ${formatKindTitle(kind)}`,
    schema.description,
    example === undefined ? "" : codeBlock("hcl", example),
    "## Settings",
    ...describeRows("Setting", "Shared settings", listSettings(block)),
    blocks.length === 0 ? "" : `Blocks: ${blocks.join(", ")}.`,
    ...(limits === undefined ? [] : ["## Limits", limits.map((limit) => `- ${limit}`).join("\n")]),
    "## Read-only attributes",
    ...describeRows("Attribute", "Shared attributes", listAttributes(schema)),
    describeCompiledResource(kind),
  );
}

function describeCompiledResource(kind: KindReference): string {
  if (isFacts(kind))
    return `If a circuit references ${code("host.facts")}, Conn3x automatically adds a ${code(kind.type)} resource for each host of the circuit. The settings on this page belong to that resource.`;
  // The page of the shared settings describes the usual case.
  if (kind.role !== "action" && kind.compiledAs === undefined) return "";
  return `The compiled resource is a ${code(kind.type)} ${kind.compiledAs ?? "with the same settings"}.`;
}
