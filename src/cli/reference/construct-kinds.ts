/**
 * @module The kinds of `conn3x/constructs` in TypeScript, made from their schemas.
 */
import { sshBlock } from "../../host/login/index.ts";
import type { KindReference } from "../../resources/framework/kind.ts";
import { driftBlock } from "../../resources/framework/settings.ts";
import { documentedKinds } from "../../resources/index.ts";
import { type AttributeSchema, type BlockSchema, isConfigurable } from "../../values/schema/schema.ts";
import { handlerBlock, isFacts } from "./kind-page.ts";
import { comment, type Form, inForm, objectType, typeText } from "./type-text.ts";

/** Set for the step as a whole or by the compiler, not in the block of its kind. */
const stepOptions = ["ssh", "drift", "when", "on_remove", "managed", "removed_later"];
const commonAttributes = ["id", "revision", "skipped", "applied"];

export function constructKinds(form: Form): string {
  const kinds = documentedKinds();
  const facts = kinds.find(isFacts)!.schema;
  const common = Object.entries(facts.attributes).filter(([name]) => commonAttributes.includes(name));
  return inForm(form, [
    "// Written by `npm run docs` from the schemas of the kinds: edit those.",
    'import { declareKind, type Kind } from "./kind.ts";\n',
    `export interface Ssh ${settingsType(sshBlock, ["address", "login"])}`,
    `export interface Drift ${settingsType(driftBlock, [])}`,
    `export interface Facts ${resultsType(facts)}`,
    `export interface CommonAttributes ${objectType(common.map(property))}\n`,
    ...kinds.filter((kind) => !isFacts(kind)).map((kind) => kindConstant(kind, form === "source")),
  ]);
}

function kindConstant({ name, role, schema }: KindReference, withValue: boolean): string {
  const isStep = role === "step";
  const block = handlerBlock(name);
  const word = isStep ? '"step"' : '"handler"';
  const settings = settingsType(schema, isStep ? stepOptions : [...stepOptions, "triggers"]);
  const typed = `${identifier(isStep ? block : `${block}_action`)}: Kind<${word}, ${settings}, ${resultsType(schema)}>`;
  return (
    comment(schema.description) +
    (withValue
      ? `export const ${typed} = declareKind(${word}, "${block}");`
      : `export declare const ${typed};`)
  );
}

/** `package` is a reserved word. */
const identifier = (name: string): string =>
  name === "package" ? "pkg" : name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());

function settingsType({ attributes, blocks }: BlockSchema, omitted: readonly string[]): string {
  const nested = Object.entries(blocks)
    .filter(([name]) => !omitted.includes(name))
    .map(([name, block]) => {
      const type = settingsType(block, []);
      return `${comment(block.description)}${name}?: ${block.repeated ? `readonly ${type}[]` : type}`;
    });
  const settings = Object.entries(attributes).filter(
    ([name, one]) => isConfigurable(one) && !omitted.includes(name),
  );
  return objectType([...settings.map(property), ...nested]);
}

const resultsType = ({ attributes }: BlockSchema): string =>
  objectType(
    Object.entries(attributes)
      .filter(([name, one]) => !isConfigurable(one) && !commonAttributes.includes(name))
      .map(property),
  );

function property([name, { description, optional, choices, type }]: [string, AttributeSchema]): string {
  const text = choices?.map((word) => JSON.stringify(word)).join(" | ") ?? typeText(type);
  return `${comment(description)}${name}${optional ? "?" : ""}: ${text}`;
}
