/**
 * @module Makes the results of the functions that decrypt files sensitive in OpenTofu and Terraform. The plugin
 * protocol does not let a provider function mark its result, so the compiler wraps each call in `sensitive`.
 */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Expression, FunctionCall, HclBody } from "../../lang/hcl/syntax-tree.ts";
import {
  isDecryptionFunction,
  isVaultedInventoryCall,
  mentionsDecryptionFunction,
} from "../../secrets/index.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Configuration } from "../model.ts";
import { collectConfigurations } from "../source/collect-configurations.ts";
import { getSourceType } from "../source/configuration-files.ts";

/**
 * Wraps a call in `sensitive` if it decrypts a file. Returns undefined for any other call.
 *
 * @param rewriteArgument rewrites each argument, which may contain another such call
 */
export const wrapDecryptionCall = (
  call: FunctionCall,
  rewriteArgument: (argument: Expression) => Expression,
): Expression | undefined =>
  isDecryptionFunction(call.name)
    ? buildAt(call).call("sensitive", { ...call, args: call.args.map(rewriteArgument) })
    : undefined;

/** Checks whether a configuration or any of its modules may call a function that decrypts a file. */
export const mayDecryptFiles = (root: Configuration): boolean =>
  collectConfigurations(root).some(({ files }) => files.some(({ text }) => mentionsDecryptionFunction(text)));

/** Warns about each call outside `sensitive` in a file that OpenTofu and Terraform read without the compiler. */
export const findUnmarkedDecryptionCalls = ({
  sources,
  original,
}: Pick<Configuration, "sources"> & {
  readonly original?: Configuration | undefined;
}): readonly Diagnostic[] =>
  // All files of a module's per-host copy are compiled.
  (original === undefined ? sources : [])
    .filter(({ file }) => getSourceType(file.name) !== "circuit" && mentionsDecryptionFunction(file.text))
    .flatMap(({ body }) => listUnmarkedCalls(body))
    .map((call) =>
      warningDiagnostic(
        "decrypted-value-not-sensitive",
        "Decrypted value is not sensitive in OpenTofu and Terraform",
        `A provider function cannot mark its result as sensitive, and Conn3x does not compile this file, so a plan could show the secrets. Write sensitive(${call.name}(…)), use an ephemeral resource, or move the call to a circuit file.`,
        { range: call },
      ),
    );

function listUnmarkedCalls({ items }: HclBody): readonly FunctionCall[] {
  return items.flatMap((item) => {
    if (item.kind === "block") return listUnmarkedCalls(item.body);
    const marked = new Set<Expression>();
    const found: FunctionCall[] = [];
    visitExpression(item.expression, (node) => {
      if (node.kind !== "call" || marked.has(node)) return;
      if (node.name === "sensitive") visitExpression(node, (inner) => void marked.add(inner));
      else if (isDecryptionFunction(node.name) || isVaultedInventoryCall(node)) found.push(node);
    });
    return found;
  });
}
