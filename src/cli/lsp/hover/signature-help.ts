import type { SignatureHelp } from "vscode-languageserver";
import { findCursorContext } from "../completion/cursor-context.ts";
import { getFunctions } from "../completion/functions.ts";
import type { Cursor } from "../workspace.ts";

/** Returns the signature of the innermost function call at a cursor. */
export function findSignatureHelp(cursor: Cursor): SignatureHelp | undefined {
  const call = findCursorContext(cursor)?.call;
  const help = call && getFunctions().get(call.name);
  if (call === undefined || help === undefined) return undefined;
  const { signature, parameters, isVariadic, documentation } = help;
  return {
    signatures: [
      {
        label: signature,
        documentation: { kind: "markdown", value: documentation },
        parameters: parameters.map(({ label, description }) => ({
          label,
          documentation: { kind: "markdown", value: description },
        })),
      },
    ],
    activeSignature: 0,
    activeParameter: isVariadic ? Math.min(call.argument, parameters.length - 1) : call.argument,
  };
}
