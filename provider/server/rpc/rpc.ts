/**
 * @module Declares and dispatches the RPCs of the plugin protocol. Every call gets a response, even if its handler
 * throws.
 */
import type { DescMessage, DescMethod, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import type { Provider } from "../../../src/core/index.ts";
import type { Diagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../../src/diagnostics/diagnostic.ts";
import {
  DisplayableError,
  formatStackTrace,
  internalErrorDiagnostic,
} from "../../../src/diagnostics/internal-error.ts";
import { createMethod, type GrpcMethod, type GrpcMethodSchema } from "../../../src/platform/grpc/protobuf.ts";
import { type BlockSchema, schemaType } from "../../../src/values/schema/schema.ts";
import type { Type } from "../../../src/values/type.ts";
import type { LogWriter } from "../log.ts";
import type { UncaughtErrorHandler } from "../uncaught-error-handler.ts";
import { toWireDiagnostics } from "../wire/diagnostics.ts";
import type { SchemaVariant } from "../wire/schemas.ts";
import { WireValueError } from "../wire/values.ts";

/** The provider, logger and options that all calls on one connection share. */
export interface RpcContext {
  readonly provider: Provider;
  readonly log: LogWriter;
  readonly schemaVariant?: SchemaVariant | undefined;
}

type MethodKind = DescMethod["methodKind"];

/** The response of a method, or all of its messages if it is a stream. */
type Reply<Response extends DescMessage, Kind extends MethodKind> = Kind extends "server_streaming"
  ? MessageInitShape<Response>[]
  : MessageInitShape<Response>;

/** The implementation of one method of the service `tfplugin6.Provider`. */
interface RpcHandler<Request extends DescMessage, Response extends DescMessage, Kind extends MethodKind> {
  handle(
    request: MessageShape<Request>,
    context: RpcContext,
  ): Reply<Response, Kind> | Promise<Reply<Response, Kind>>;
  /** Builds the response when the call has failed and only diagnostics can be reported. */
  failed(diagnostics: readonly Diagnostic[]): MessageInitShape<Response>;
}

/** An RPC with its codecs and its implementation. */
export interface Rpc<Request extends DescMessage, Response extends DescMessage, Kind extends MethodKind>
  extends GrpcMethod<Request, Response>,
    RpcHandler<Request, Response, Kind> {
  readonly streamsResponse: boolean;
}

/** Declares an RPC. Its request and response types are inferred from the generated method descriptor. */
export const rpc = <Request extends DescMessage, Response extends DescMessage, Kind extends MethodKind>(
  method: GrpcMethodSchema<Request, Response> & { readonly methodKind: Kind },
  handler: NoInfer<RpcHandler<Request, Response, Kind>>,
): Rpc<Request, Response, Kind> => ({
  ...createMethod(method),
  ...handler,
  streamsResponse: method.methodKind === "server_streaming",
});

/** An RPC with any request and response type. */
export type AnyRpcHandler = Rpc<DescMessage, DescMessage, MethodKind>;

/** Builds a response that contains only diagnostics. */
export const diagnosticsResponse = (diagnostics: readonly Diagnostic[]) => ({
  diagnostics: toWireDiagnostics(diagnostics),
});

/**
 * Decodes a request, runs its handler and returns the encoded messages of the response. The promise never rejects. Any error becomes a
 * diagnostic, because OpenTofu reports a failed call only as "the plugin did not respond".
 */
export async function handleRpc(
  call: AnyRpcHandler,
  request: Uint8Array,
  open: () => Promise<RpcContext>,
  { log, faults }: { readonly log: LogWriter; readonly faults: UncaughtErrorHandler },
): Promise<readonly Buffer[]> {
  const start = performance.now();
  const handle = async (): Promise<readonly Buffer[]> => {
    const response = await call.handle(call.request.decode(request), await open());
    return [response].flat().map(call.response.encode);
  };
  try {
    const response = await faults.guard(handle());
    log("debug", `${call.name} finished`, { milliseconds: Math.round(performance.now() - start) });
    return response;
  } catch (error) {
    log("error", `${call.name} failed`, { error: formatStackTrace(error) });
    const problem =
      error instanceof WireValueError
        ? invalidValueError(call.name, error)
        : internalErrorDiagnostic(error, `handling ${call.name}`);
    return [call.response.encode(call.failed([problem]))];
  }
}

/**
 * Creates the diagnostic for an invalid value in a request. The cause is the engine or its state file, not a bug in the
 * provider.
 */
const invalidValueError = (name: string, { message, path }: WireValueError): Diagnostic =>
  errorDiagnostic(
    "invalid-value",
    "Invalid value",
    `The engine sent an invalid value in the ${name} request: ${message}.`,
    {
      attribute: path,
    },
  );

const typesBySchema = new WeakMap<BlockSchema, Type>();

function cachedSchemaType(schema: BlockSchema): Type {
  return typesBySchema.getOrInsertComputed(schema, () => schemaType(schema));
}

/** Returns the object type of the provider's configuration. */
export const providerType = ({ provider }: RpcContext): Type => cachedSchemaType(provider.schema.provider);

/**
 * Returns the value type (attribute names and types) that the schema of the named resource defines.
 *
 * @throws Error if the resource type does not exist. OpenTofu normally checks this first.
 */
export function resourceType(name: string, { provider }: RpcContext): Type {
  const schema = provider.schema.resources.get(name);
  if (schema === undefined) throw new DisplayableError(`unknown resource type "${name}"`);
  return cachedSchemaType(schema);
}

/**
 * Returns the value type (attribute names and types) that the schema of the named data source defines.
 *
 * @throws Error if the data source does not exist. OpenTofu normally checks this first.
 */
export function dataSourceType(name: string, { provider }: RpcContext): Type {
  const schema = provider.schema.dataSources.get(name);
  if (schema === undefined) throw new DisplayableError(`unknown data source "${name}"`);
  return cachedSchemaType(schema);
}
