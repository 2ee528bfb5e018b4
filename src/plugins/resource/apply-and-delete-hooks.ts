/**
 * @module Calls a resource plug-in's Operate and Remove methods, which return the scripts and file writes that create,
 * update or delete a resource on the host.
 */

import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import type { Operation, PutOperation } from "../../resources/framework/operation.ts";
import { InvalidPluginResponseError, type PluginMethodCaller, PluginReportedError } from "./client.ts";
import { service } from "./grpc-service.ts";
import { isForeign } from "./read-hooks.ts";
import { encodeChanges, encodeObject, encodeReadResult, toReadResult } from "./requests.ts";
import type {
  Operation as WireOperation,
  Put as WirePut,
  Script as WireScript,
} from "./resource.generated.ts";
import { requireShellSafe } from "./responses.ts";
import type { PluginDefinition, PluginResourceDeclaration } from "./validate-schema-response.ts";

export function createOperationHooks(
  call: PluginMethodCaller,
  { schema }: PluginResourceDeclaration,
): Pick<PluginDefinition, "apply" | "delete"> {
  return {
    apply({ desired, facts, prior, changing }) {
      const objects = { want: encodeObject(schema, desired), prior: prior && encodeObject(schema, prior) };
      const request = {
        ...objects,
        found: encodeReadResult(toReadResult(facts)),
        ...encodeChanges(changing),
      };
      try {
        return call(service.operate, request, decodeOperations);
      } catch (error) {
        if (!(error instanceof PluginReportedError)) throw error;
        // Report the error during apply instead of failing the plan. Operate is also called during planning, but an
        // earlier step may still fix the problem, for example by removing a conflicting resource.
        const { code, summary, detail } = error.diagnostic;
        return [
          { do: "refuse", code, summary, detail: `${detail}\n\nThis step made no changes to the host.` },
        ];
      }
    },
    delete({ prior, facts }) {
      if (facts === null || isForeign(call, encodeObject(schema, prior), facts)) return [];
      return call(service.remove, { prior: encodeObject(schema, prior), factsJson: facts }, decodeOperations);
    },
  };
}

const decodeOperations = ({ operations }: { readonly operations: readonly WireOperation[] }) =>
  operations.map(decodeOperation);

function decodeOperation({ operation }: WireOperation): Operation {
  if (operation.case === "put") return decodePut(operation.value);
  if (operation.case === "run") {
    const run = operation.value;
    const stdin = run.stdin.length > 0 && { stdin: Buffer.from(run.stdin) };
    return { do: "command", ...decodeScript(run), ...stdin, accept: [0], shown: (output) => output };
  }
  if (operation.case !== "wait")
    throw new InvalidPluginResponseError("contains an operation other than put, run or wait");
  const { purpose, timeout = 60, ...command } = decodeScript(operation.value);
  return { do: "wait", probe: { type: "command", ...command, timeout }, interval: 1, timeout, purpose };
}

function decodePut({ path, content, mode, parents, owner, group, validate }: WirePut): PutOperation {
  if (!/^\/.*[^/]$/s.test(path))
    throw new InvalidPluginResponseError(
      "contains a put operation whose path is relative or ends with a slash",
    );
  if (!/^(?:[0-7]{3,4})?$/.test(mode))
    throw new InvalidPluginResponseError("contains a mode that is not three or four octal digits");
  return {
    do: "put",
    path: requireShellSafe(path),
    content: Buffer.from(content),
    follow: false,
    parents,
    ...(mode !== "" && { mode: Number.parseInt(mode, 8) }),
    ...Object.fromEntries(
      Object.entries({ owner, group, validate }).filter(([, text]) => requireShellSafe(text) !== ""),
    ),
  };
}

const secondsPerWeek = 7 * 24 * 3600;

function decodeScript({ script, purpose, timeout }: WireScript) {
  if (script === "" || purpose === "")
    throw new InvalidPluginResponseError("contains an operation without a script or a purpose");
  if (timeout > secondsPerWeek)
    throw new InvalidPluginResponseError("contains a timeout that is longer than one week");
  // Log a description instead of the script itself. The script may contain an encoded secret, which log masking would
  // miss.
  const written = `(plug-in script: ${sanitizeLine(purpose)})`;
  return {
    script: requireShellSafe(script),
    purpose: sanitizeLine(purpose),
    written,
    ...(timeout > 0 && { timeout }),
  };
}
