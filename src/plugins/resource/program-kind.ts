/**
 * @module A program `conn3x-resource-NAME` as a kind like any other: each function of the kind is a call.
 */
import type { Kind } from "../../resources/framework/kind.ts";
import type { Send } from "../program/method.ts";
import { actingParts } from "./acting.ts";
import { callerOf } from "./client.ts";
import { decidingParts } from "./deciding.ts";
import { declarationOf } from "./declaration.ts";
import { kindNameOf } from "./kind-name.ts";
import { type ProgramKind, readingParts } from "./reading.ts";
import { service } from "./service.ts";

/** Asks for the schema. @throws PluginError, as do the functions of the kind */
export function programKind(program: string, send: Send): Kind {
  const name = kindNameOf(program);
  const call = callerOf(program, send);
  const declaration = call(service.getSchema, {}, declarationOf);
  const { schema, id, own, exclusive } = declaration;
  const reading = readingParts(call, declaration);
  const kind: ProgramKind = {
    role: "step",
    name,
    type: `conn3x_${name}`,
    program,
    schema,
    id,
    inheritsHostValue: [...own]
      .filter(([, { writeOnly }]) => writeOnly === undefined)
      .map(([setting]) => setting),
    explainMismatch: () =>
      `Either the plug-in ${program} did not return all of the required operations, or another process is changing the object.`,
    ...(exclusive && { exclusive }),
    ...reading,
    ...decidingParts(call, declaration),
    ...actingParts(call, declaration, reading.exists),
  };
  return kind as unknown as Kind;
}
