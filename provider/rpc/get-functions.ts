/**
 * @module GetFunctions: the signatures of `provider::conn3x::…`.
 */

import { field, message } from "../../src/platform/grpc/protobuf.ts";
import { toWireDiagnostics } from "../wire/diagnostics.ts";
import { signatures, wireSignatures } from "../wire/functions.ts";
import { diagnostics } from "../wire/messages.ts";
import { rpc } from "./rpc.ts";

export const getFunctions = rpc({
  name: "GetFunctions",
  request: message({}),
  response: message({ functions: field(1, signatures), diagnostics: field(2, diagnostics) }),
  handle: () => ({ functions: wireSignatures(), diagnostics: [] }),
  failed: (problems) => ({ functions: new Map(), diagnostics: toWireDiagnostics(problems) }),
});
