/**
 * @module ReadDataSource: what a `data` block finds on its host.
 */

import { field, message, string } from "../../src/platform/grpc/protobuf.ts";
import { toWireDiagnostics } from "../wire/diagnostics.ts";
import { diagnostics, value } from "../wire/messages.ts";
import { fromKnownWireValue, toWireValue } from "../wire/values.ts";
import { dataType, rpc } from "./rpc.ts";

export const readDataSource = rpc({
  name: "ReadDataSource",
  request: message({ typeName: field(1, string), config: field(2, value) }),
  response: message({ state: field(1, value), diagnostics: field(2, diagnostics) }),
  handle: async ({ typeName, config }, context) => {
    const type = dataType(typeName, context);
    const read = await context.provider.readData({
      type: typeName,
      config: fromKnownWireValue(config, type),
    });
    return { state: toWireValue(read.state, type), diagnostics: toWireDiagnostics(read.diagnostics) };
  },
  failed: (problems) => ({ state: undefined, diagnostics: toWireDiagnostics(problems) }),
});
