/** @module Renders the Markdown reference page for a step or handler type, such as `file` or `service`. */

import type { KindReference } from "../../resources/framework/kind.ts";
import { generatedSettings } from "../../revision/generated-settings.ts";
import { maintenanceRecordType } from "../../revision/handlers/maintenance-action.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { kindLimits } from "./kind-limits.ts";
import { code, codeBlock, page } from "./markdown.ts";
import { attributesTable, settingsTable } from "./settings-tables.ts";

/**
 * Checks whether a resource type is `conn3x_facts`, which gathers host facts. Users never declare it as a step. It is
 * added automatically when the configuration references `host.facts`.
 */
export const isFacts = ({ type }: KindReference): boolean => type === "conn3x_facts";

/** Checks whether a resource type is the record of a `maintenance` block, which only the compiler declares. */
export const isMaintenanceRecord = ({ type }: KindReference): boolean => type === maintenanceRecordType;

/** Returns the title of the reference page for a step or handler type, such as "Step `file`" or "Handler `service`". */
export function formatKindTitle(kind: KindReference): string {
  if (isMaintenanceRecord(kind)) return `Record of a ${code("maintenance")} block`;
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
  if (isMaintenanceRecord(kind)) return "maintenance.md";
  const { name, role } = kind;
  return role === "action" ? `handlers/${getHandlerBlockName(name)}.md` : `steps/${name}.md`;
}

/** The settings of a resource that the compiler fills in, and therefore rejects in the block of a kind. */
export const compilerSettings = [
  "when",
  "suppressed",
  "managed",
  "removed_earlier",
  "removed_later",
  "pinned_by_steps",
  "later_edits",
  ...generatedSettings,
];

/** Splits a kind's schema into the part that its block accepts and the settings that only its resource has. */
export function splitSettings(kind: KindReference): Record<"block" | "resourceOnly", ResourceSchema> {
  const { schema, role } = kind;
  const names = isFacts(kind)
    ? []
    : role === "action"
      ? [...compilerSettings, "triggers", "maintenance", "restore_on_failure"]
      : compilerSettings;
  // The language reference describes the generated settings once, instead of each kind's page.
  const select = (isResourceOnly: boolean): ResourceSchema => ({
    ...schema,
    attributes: Object.fromEntries(
      Object.entries(schema.attributes).filter(
        ([name]) => !generatedSettings.includes(name) && names.includes(name) === isResourceOnly,
      ),
    ),
  });
  return { block: select(false), resourceOnly: select(true) };
}

export function renderKindPage(kind: KindReference): string {
  const { schema, example } = kind;
  const { block, resourceOnly } = splitSettings(kind);
  const root = isFacts(kind) || isMaintenanceRecord(kind) ? "" : "../";
  const limits = kind.role === "step" ? kindLimits[kind.name] : undefined;
  const shared = [
    ...(kind.role === "step" && !isFacts(kind)
      ? [`Set \`when\` in the enclosing [\`step\` block](${root}language/step.md).`]
      : []),
    ...("ssh" in schema.blocks
      ? [`The [\`ssh\`](${root}ssh.md) block configures the connection to the host.`]
      : []),
    ...("verify" in schema.blocks
      ? [
          `The [\`check\` and \`verify\`](${root}language/handler.md) blocks of the handler run before and after the action.`,
        ]
      : []),
    ...("drift" in schema.blocks
      ? [`The [\`drift\`](${root}drift.md) block controls how changes made outside Conn3x are handled.`]
      : []),
  ];
  return page(
    `# ${formatKindTitle(kind)}`,
    schema.description,
    example === undefined ? "" : codeBlock("hcl", example),
    "## Settings",
    settingsTable(block),
    shared.join(" "),
    ...(limits === undefined ? [] : ["## Limits", limits.map((limit) => `- ${limit}`).join("\n")]),
    "## Read-only attributes",
    attributesTable(schema),
    describeCompiledResource(kind),
    ...(Object.keys(resourceOnly.attributes).length === 0
      ? []
      : [
          "The resource also has the following settings, which Conn3x fills in:",
          settingsTable(resourceOnly),
        ]),
  );
}

function describeCompiledResource(kind: KindReference): string {
  if (isMaintenanceRecord(kind))
    return `Conn3x adds a ${code(kind.type)} resource for each [${code("maintenance")} block](language/maintenance.md). The settings on this page belong to that resource.`;
  if (isFacts(kind))
    return `You do not need to declare a step to gather facts. If a circuit references ${code("host.facts")}, Conn3x automatically adds a ${code(kind.type)} resource for each host of the circuit. The settings on this page belong to that resource.`;
  const subject = kind.role === "action" ? "each notified handler" : "this step";
  return `Conn3x compiles ${subject} into an OpenTofu resource of type ${code(kind.type)} ${kind.compiledAs ?? "with the same settings"}.`;
}
