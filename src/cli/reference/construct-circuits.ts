/**
 * @module The ready-made circuits for `conn3x/constructs` in TypeScript, made from their variables and outputs.
 */
import {
  isGenerated,
  loadConfiguration,
  readyMadeDirectory,
  readyMadeNames,
  type Variable,
} from "../../compiler/index.ts";
import { typeConstraint } from "../../lang/eval/type-constraint.ts";
import { kinds } from "../../resources/index.ts";
import { comment, type Form, inForm, objectType, typeText } from "./type-text.ts";

export async function constructCircuits(form: Form): Promise<string> {
  return inForm(form, [
    "// Written by `npm run docs` from the variables and outputs in circuits/: edit those.",
    "export interface ReadyMadeCircuits {",
    ...(await Promise.all((await readyMadeNames()).map(circuitProperty))),
    "}",
  ]);
}

/** Outputs declare no types. */
async function circuitProperty(name: string): Promise<string> {
  const { variables, outputs } = await loadConfiguration(readyMadeDirectory(name), { kinds });
  const isOwn = (one: { readonly name: string }) => !isGenerated(one.name);
  const given = [...variables.values()].filter(isOwn).map(variableProperty);
  const returned = [...outputs.values()]
    .filter(isOwn)
    .map((one) => `${comment(one.description)}${one.name}: unknown`);
  return `  "conn3x//${name}": { variables: ${objectType(given)}; outputs: ${objectType(returned)} };`;
}

function variableProperty({ name, description, type, nullable, default: fallback }: Variable): string {
  const text = type === undefined ? "unknown" : typeText(typeConstraint(type).type);
  return `${comment(description)}${name}${fallback === undefined ? "" : "?"}: ${text}${nullable ? " | null" : ""}`;
}
