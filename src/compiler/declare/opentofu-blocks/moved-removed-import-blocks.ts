/** @module Reads top-level `moved`, `removed` and `import` blocks. */

import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Block } from "../../../lang/hcl/syntax-tree.ts";
import { parseAddress } from "../../address.ts";
import type { ImportBlock, MovedBlock, RemovedBlock, ResourceOrModuleAddress } from "../../model.ts";
import { type BlockBodyContent, readBody, readSingleBlock } from "../body-reader.ts";
import { requireArgument } from "../conditions.ts";
import { checkNoLabels } from "../labels.ts";

export const movedArguments = ["from", "to"];
export const importArguments = ["to", "id", "for_each", "provider", "identity"];
export const removedRules = {
  where: "a removed block",
  isOpenTofu: true,
  attributes: ["from"],
  blocks: ["lifecycle"],
};

export function declareMoved(block: Block, report: DiagnosticCallback): MovedBlock | undefined {
  checkNoLabels(block, report);
  const content = readBody(
    block.body,
    { where: "a moved block", isOpenTofu: true, attributes: movedArguments, blocks: [] },
    report,
  );
  const [from, to] = ["from", "to"].map((name) => readAddressArgument(content, name, block, report));
  return from === undefined || to === undefined ? undefined : { from, to, range: block.header };
}

export function declareRemoved(block: Block, report: DiagnosticCallback): RemovedBlock | undefined {
  checkNoLabels(block, report);
  const content = readBody(block.body, removedRules, report);
  const from = readAddressArgument(content, "from", block, report);
  const lifecycle = readSingleBlock(
    content.blocks.filter((inner) => inner.type === "lifecycle"),
    "a removed block",
    report,
  );
  // Without a lifecycle block, OpenTofu forgets the object and Terraform destroys it. Forgetting loses nothing.
  const destroy = lifecycle !== undefined && readDestroy(lifecycle, report);
  return from === undefined ? undefined : { from, destroy, range: block.header };
}

function readDestroy(lifecycle: Block, report: DiagnosticCallback): boolean {
  const rules = {
    where: "the lifecycle block of a removed block",
    isOpenTofu: true,
    attributes: ["destroy"],
    blocks: [],
  };
  const destroy = readBody(lifecycle.body, rules, report).attributes.get("destroy")?.expression;
  if (destroy === undefined) return true;
  if (destroy.kind === "keyword" && destroy.value !== null) return destroy.value;
  report(
    errorDiagnostic(
      "literal-required",
      '"destroy" must be a literal value',
      "This argument is read before any expression is evaluated. Use true or false.",
      {
        range: destroy,
      },
    ),
  );
  return true;
}

export function declareImport(block: Block, report: DiagnosticCallback): ImportBlock | undefined {
  checkNoLabels(block, report);
  const content = readBody(
    block.body,
    {
      where: "an import block",
      isOpenTofu: true,
      attributes: importArguments,
      blocks: [],
    },
    report,
  );
  const { attributes } = content;
  const to = requireArgument(content, "to", block, report);
  const id = attributes.get("identity")?.expression ?? requireArgument(content, "id", block, report);
  if (to === undefined || id === undefined) return undefined;
  if (attributes.has("identity") && attributes.has("id"))
    report(
      errorDiagnostic(
        "invalid-import-id",
        "Invalid import identity",
        'An import block cannot set both "id" and "identity". Remove one of them.',
        { range: id },
      ),
    );
  return {
    to,
    id,
    ...(attributes.has("identity") && { isIdentity: true }),
    forEach: attributes.get("for_each")?.expression,
    range: block.header,
  };
}

function readAddressArgument(
  content: BlockBodyContent,
  name: string,
  block: Block,
  report: DiagnosticCallback,
): ResourceOrModuleAddress | undefined {
  const expression = requireArgument(content, name, block, report);
  if (expression === undefined) return undefined;
  const address = parseAddress(expression);
  if (address === undefined) {
    report(
      errorDiagnostic(
        "invalid-resource-address",
        `Invalid "${name}" address`,
        'The value must be the unquoted address of a resource, an instance or a module, such as conn3x_file.web__config, conn3x_file.web__config["web1"] or module.web.',
        { range: expression },
      ),
    );
  }
  return address;
}
