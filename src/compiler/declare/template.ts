/** @module Converts a step's `template` block to an equivalent `file` block that calls `templatefile` or `jinja`. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { type Attribute, type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { templateStep } from "../../resources/index.ts";
import { checkSettings } from "../check/settings.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { getSetting, getTemplateSyntax, jinjaOptionsName } from "../templates/read-template-settings.ts";

const jinjaSettings = ["hosts", "search_path", "optional_vars", "uses", "trim_blocks", "lstrip_blocks"];

/** Converts the block. A Jinja template gets its host only if `prepareJinjaSteps` has added the options. */
export function convertTemplateToFile(block: Block, report: DiagnosticCallback): Block {
  const options = findAttribute(block.body, jinjaOptionsName);
  const body = checkSettings(
    { ...block.body, items: block.body.items.filter((item) => item !== options) },
    templateStep.schema,
    { blockName: templateStep.name, block },
    report,
  );
  const syntax = getTemplateSyntax(block);
  checkSyntax(block, syntax === "jinja", report);
  // If `source` was missing, checkSettings has added a placeholder for it.
  const source = findAttribute(body, "source")!;
  const build = buildAt(source);
  const variables = getSetting(block, "vars") ?? build.object({});
  const path = syntax === undefined ? buildJinjaCheck(source.expression) : source.expression;
  const content = build.attribute(
    isSecret(findAttribute(body, "secret"), report) ? "secret_content" : "content",
    syntax === "jinja"
      ? build.call("provider::conn3x::jinja", path, variables, options?.expression ?? build.object({}))
      : build.call("templatefile", path, variables),
  );
  const items = body.items
    .filter(
      (item) => item.kind === "block" || !["vars", "secret", "syntax", ...jinjaSettings].includes(item.name),
    )
    .map((item) => (item === source ? content : item));
  return { ...block, body: { ...body, items } };
}

/**
 * Makes a computed path fail if it ends in `.j2`, because `templatefile` would copy the Jinja tags to the host. An
 * expression cannot have an error message, so the message is passed to `tobool`, which quotes it.
 */
function buildJinjaCheck(path: Expression): Expression {
  const build = buildAt(path);
  const message =
    "The computed path of this template ends in .j2. Set the syntax argument of the template block to jinja.";
  const isJinja = build.call("endswith", path, build.string(".j2"));
  return build.conditional(isJinja, build.call("tobool", build.string(message)), path);
}

function checkSyntax(block: Block, isJinja: boolean, report: DiagnosticCallback): void {
  const syntax = getSetting(block, "syntax");
  if (syntax !== undefined && !["jinja", "hcl"].includes(literalString(syntax) ?? "")) {
    const detail = 'This argument determines the function that renders the template. Use "jinja" or "hcl".';
    report(
      errorDiagnostic("literal-required", '"syntax" must be a literal value', detail, { range: syntax }),
    );
  } else if (!isJinja) {
    for (const name of jinjaSettings.filter((setting) => getSetting(block, setting) !== undefined)) {
      const detail = 'The path does not visibly end in .j2. Remove this setting, or add syntax = "jinja".';
      const range = findAttribute(block.body, name)!.nameRange;
      report(
        errorDiagnostic("unsupported-argument", `"${name}" requires a Jinja template`, detail, { range }),
      );
    }
  }
}

function isSecret(attribute: Attribute | undefined, report: DiagnosticCallback): boolean {
  if (attribute === undefined) return false;
  const { expression } = attribute;
  if (expression.kind === "keyword") return expression.value === true;
  const detail =
    "This argument determines whether the rendered template is treated as secret content, so it cannot be an expression. Use true or false.";
  report(
    errorDiagnostic("literal-required", '"secret" must be a literal value', detail, { range: expression }),
  );
  return true;
}
