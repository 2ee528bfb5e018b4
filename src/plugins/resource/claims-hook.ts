/** @module Implements the claims of a plug-in's resource type by calling its gRPC method Claims. */
import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import type { Claim } from "../../model/claim.ts";
import { InvalidPluginResponseError, type PluginMethodCaller } from "./client.ts";
import { service } from "./grpc-service.ts";
import { encodeObject } from "./requests.ts";
import type { Claim as WireClaim } from "./resource.generated.ts";
import { type PluginDeclaredAttributes, requireAttribute } from "./responses.ts";
import type { PluginDefinition, PluginResourceDeclaration } from "./validate-schema-response.ts";

/** Returns the `claims` hook, or no hook if the plug-in does not implement the method. */
export function createClaimsHook(
  call: PluginMethodCaller,
  { schema, ownAttributes, has }: PluginResourceDeclaration,
): Pick<PluginDefinition["occupies"], "claims"> {
  if (!has("Claims")) return {};
  return {
    claims: ({ settings }) =>
      call(service.claims, { object: encodeObject(schema, settings) }, ({ claims }) =>
        claims.map((claim) => decodeClaim(ownAttributes, claim)),
      ),
  };
}

function decodeClaim(
  ownAttributes: PluginDeclaredAttributes,
  { key, attribute, value, absent, exclusive, identifies }: WireClaim,
): Claim {
  requireAttribute(ownAttributes, attribute);
  if (key.length === 0 || key.some((segment) => !/^[^:]+:/.test(segment)))
    throw new InvalidPluginResponseError("contains a claim whose key does not consist of TYPE:NAME segments");
  if (absent && (value !== "" || exclusive || identifies))
    throw new InvalidPluginResponseError(
      'contains a claim that combines "absent" with a value or another flag',
    );
  return {
    key: key.map((segment) => sanitizeLine(segment)),
    role: absent ? "forbids" : value !== "" || exclusive || identifies ? "sets" : "needs",
    setting: attribute,
    identifies,
    ...(value !== "" && { value }),
    ...(exclusive && { scope: "exclusive" }),
  };
}
