/** @module Converts the example of a kind, which consists of steps and handlers, to handwritten resources. */

import { SourceFile, type SourceRange } from "../../../diagnostics/source.ts";
import { formatText } from "../../../lang/hcl/format/format.ts";
import { parseFile } from "../../../lang/hcl/parse/parse.ts";
import type { Block } from "../../../lang/hcl/syntax-tree.ts";
import { formatResourceType } from "../../../resources/framework/kind.ts";
import { maintenanceRecordType } from "../../../revision/handlers/maintenance-action.ts";

const hostName = "web1";
const sshBlock = `ssh = {\naddress = "${hostName}.example.org"\n}`;

interface ExampleResource {
  readonly type: string;
  readonly name: string;
  /** The source text of the step's `for_each` and of the kind's settings. */
  readonly settings: string;
  /** The source text of the step's `notify` argument, or an empty string. */
  readonly notify: string;
}

/**
 * Rewrites an example as resources for a single host. The compiler's output is unsuitable, because it is generic in the
 * number of hosts.
 */
export function convertToResources(example: string): string {
  const { items } = parseFile(new SourceFile("", example)).body;
  const resources = items.flatMap((item) => (item.kind === "block" ? [readResource(item)] : []));
  const facts = example.includes("host.facts") ? [`resource "conn3x_facts" "host" {\n${sshBlock}\n}`] : [];
  const blocks = resources.map(({ type, name, settings }) => {
    const revisions = resources
      .filter(({ notify }) => notify.includes(`handler.${name}`))
      .map((step) => `${step.type}.${step.name}.revision`);
    const triggers = revisions.length === 0 ? "" : `\ntriggers = [${revisions.join(", ")}]`;
    return `resource "${type}" "${name}" {\n${settings}${triggers}\n\n${sshBlock}\n}`;
  });
  const text = [...facts, ...blocks]
    .join("\n\n")
    .replace(/\$\{host\.name\}/g, hostName)
    .replaceAll("host.facts", "conn3x_facts.host")
    .replace(/\bstep\.(\w+)/g, (_, name) => `${resources.find((step) => step.name === name)?.type}.${name}`);
  return formatText(`${text}\n`);
}

function readResource({ type, labels, body }: Block): ExampleResource {
  const name = labels[0]!.value;
  if (type === "maintenance") {
    const actions = body.items.flatMap((item) =>
      item.kind === "block" && item.type === "after" ? `${name}/${item.labels[0]!.value}` : [],
    );
    return {
      type: maintenanceRecordType,
      name,
      settings: `actions = ${JSON.stringify(actions)}`,
      notify: "",
    };
  }
  const kind = body.items.find((item) => item.kind === "block")!;
  const readArgument = (argument: string): string => {
    const found = body.items.find((item) => item.kind === "attribute" && item.name === argument);
    return found === undefined ? "" : getSource(found);
  };
  // The settings move up by one level. The formatter does not indent heredocs, so the indentation is removed here.
  const settings = kind.body.items.map((item) => getSource(item).replace(/^ {2}/gm, "")).join("\n");
  return {
    type: formatResourceType(type === "handler" ? "action" : "step", kind.type),
    name,
    settings: [readArgument("for_each"), settings].filter((part) => part !== "").join("\n\n"),
    notify: readArgument("notify"),
  };
}

const getSource = ({ file, start, end }: SourceRange): string => file.text.slice(start, end).trimEnd();
