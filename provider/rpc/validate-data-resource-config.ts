/**
 * @module ValidateDataResourceConfig: a data source's configuration, perhaps with unknowns.
 */

import { field, message, string } from "../../src/platform/grpc/protobuf.ts";
import { toWireDiagnostics } from "../wire/diagnostics.ts";
import { diagnostics, value } from "../wire/messages.ts";
import { fromWireValue } from "../wire/values.ts";
import { dataType, rpc } from "./rpc.ts";

export const validateDataResourceConfig = rpc({
  name: "ValidateDataResourceConfig",
  request: message({ typeName: field(1, string), config: field(2, value) }),
  response: message({ diagnostics: field(1, diagnostics) }),
  handle: ({ typeName, config }, context) => {
    const object = fromWireValue(config, dataType(typeName, context));
    return { diagnostics: toWireDiagnostics(context.provider.validateDataConfig(typeName, object)) };
  },
  failed: (problems) => ({ diagnostics: toWireDiagnostics(problems) }),
});
