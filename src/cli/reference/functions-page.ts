/**
 * @module The page of the provider's functions.
 */
import { type ProviderFunction, providerFunctions } from "../../host/inventory/functions.ts";
import { code, fenced, page, table } from "./markdown.ts";

export const functionsPage = (): string =>
  page(
    "# Functions of the provider",
    "The embedded engine, OpenTofu 1.7 and Terraform 1.8 and newer call them alike. Each returns a value for a circuit's `hosts`; `merge`, `for` and `if` do the rest. Relative paths start at the root module's directory.",
    "Such hosts cannot have login secrets of their own, since OpenTofu configures a provider before it calls its functions: set these in the circuit's `ssh` block.",
    ...providerFunctions.flatMap(section),
  );

function section({ name, describe, example, params, variadic }: ProviderFunction): readonly string[] {
  const rows = params.map((parameter) => [code(parameter.name), parameter.describe]);
  if (variadic !== undefined) rows.push([`${code(variadic.name)}, optional`, variadic.describe]);
  return [
    `## ${code(`provider::conn3x::${name}`)}`,
    describe,
    fenced("hcl", example),
    table(["parameter", "what it is"], rows),
  ];
}
