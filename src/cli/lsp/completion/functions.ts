/** @module Describes the built-in and provider-defined functions. It never calls them. */
import { providerFunctions } from "../../../host/inventory/provider-functions.ts";
import { createFunctionTable } from "../../../lang/eval/functions/function-table.ts";
import { friendlyConstraintName } from "../../../values/format-type.ts";
import { once } from "../../../values/memoize.ts";
import { dynamicType, type Type } from "../../../values/type.ts";
import { formatCode, removeLinks } from "./entry.ts";

interface Parameter {
  readonly name: string;
  readonly type: Type;
  readonly description?: string;
}

interface Signature {
  readonly params: readonly Parameter[];
  readonly variadic?: Parameter;
  readonly returnType?: Type | ((...args: never[]) => unknown);
}

export interface FunctionHelp {
  /** The name, the parameters and, if it does not depend on the arguments, the type of the result. */
  readonly signature: string;
  readonly parameters: readonly { readonly label: string; readonly description: string }[];
  readonly isVariadic: boolean;
  /** Markdown. */
  readonly documentation: string;
}

const lazySignature: Signature = { params: [], variadic: { name: "expression", type: dynamicType } };

export const getFunctions = once((): ReadonlyMap<string, FunctionHelp> => {
  const builtIn = [...createFunctionTable({ baseDirectory: "/" }).values()].map((one) =>
    describeFunction(
      one.name,
      "params" in one ? one : lazySignature,
      `See [\`${one.name}\` in OpenTofu's documentation](https://opentofu.org/docs/language/functions/${one.name}/).`,
    ),
  );
  const provided = providerFunctions.map((one) =>
    describeFunction(
      `provider::conn3x::${one.name}`,
      one,
      `${removeLinks(one.description)}\n\n${formatCode(one.example)}`,
    ),
  );
  return new Map([...builtIn, ...provided]);
});

function describeFunction(
  name: string,
  { params, variadic, returnType }: Signature,
  documentation: string,
): readonly [string, FunctionHelp] {
  const parameters = [...params, ...(variadic ? [variadic] : [])].map((one, index) => ({
    label: `${one.name}${index === params.length ? "..." : ""}: ${friendlyConstraintName(one.type)}`,
    description: removeLinks(one.description ?? ""),
  }));
  const result = typeof returnType === "object" ? `: ${friendlyConstraintName(returnType)}` : "";
  const signature = `${name}(${parameters.map(({ label }) => label).join(", ")})${result}`;
  return [name, { signature, parameters, isVariadic: variadic !== undefined, documentation }];
}
