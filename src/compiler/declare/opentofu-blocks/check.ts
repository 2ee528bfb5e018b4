/** @module Reads `check` blocks. */

import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Block } from "../../../lang/hcl/syntax-tree.ts";
import type { CheckBlock } from "../../model.ts";
import { readBody } from "../body-reader.ts";
import { declareCondition } from "../conditions.ts";
import { readIdentifierLabel } from "../labels.ts";

/**
 * Reads the assertions of a `check` block. Nested `data` blocks are skipped, because they work only when OpenTofu or
 * Terraform runs the configuration.
 */
export function declareCheck(block: Block, report: DiagnosticCallback): CheckBlock | undefined {
  const name = readIdentifierLabel(block, report);
  if (name === undefined) return undefined;
  const { blocks } = readBody(
    block.body,
    { where: "a check block", isOpenTofu: true, attributes: [], blocks: ["assert", "data"] },
    report,
  );
  const assertions = blocks.filter(({ type }) => type === "assert");
  if (assertions.length === 0) {
    report(
      errorDiagnostic(
        "check-without-assertion",
        `Missing assert block in check "${name}"`,
        "A check must contain at least one assertion. Add assert { condition = …, error_message = … }.",
        {
          range: block.header,
        },
      ),
    );
  }
  return {
    name,
    assertions: assertions.flatMap(
      (assertion) => declareCondition(assertion, "an assert block", report) ?? [],
    ),
    range: block.header,
  };
}
