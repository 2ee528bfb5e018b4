/**
 * @module CallFunction: the result of `provider::conn3x::…`. This one call fails with a text instead of diagnostics.
 */

import { callProviderFunction, providerFunctions } from "../../src/host/inventory/functions.ts";
import { field, message, nested, repeated, string } from "../../src/platform/grpc/protobuf.ts";
import { dynamicType } from "../../src/values/type.ts";
import { dynamicValue, value } from "../wire/messages.ts";
import { fromKnownWireValue, toWireValue } from "../wire/values.ts";
import { rpc } from "./rpc.ts";

const functionError = message({ text: field(1, string) });
const failure = (text: string) => ({ result: undefined, error: { text } });

export const callFunction = rpc({
  name: "CallFunction",
  request: message({
    name: field(1, string),
    args: field(
      2,
      repeated(() => dynamicValue),
    ),
  }),
  response: message({
    result: field(1, value),
    error: field(
      2,
      nested(() => functionError),
    ),
  }),
  handle({ name, args }) {
    const called = providerFunctions.find((one) => one.name === name);
    if (called === undefined) return failure(`Conn3x has no function "${name}"`);
    const values = args.map((arg, index) =>
      fromKnownWireValue(arg, (called.params[index] ?? called.variadic)?.type ?? dynamicType),
    );
    const result = callProviderFunction(called, values, process.cwd());
    return "error" in result
      ? failure(result.error)
      : { result: toWireValue(result, dynamicType), error: undefined };
  },
  failed: (problems) => failure(problems.map(({ summary, detail }) => `${summary}. ${detail}`).join("\n")),
});
