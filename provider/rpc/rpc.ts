/**
 * @module What one call of the plugin protocol is made of, and how it is answered: always, whatever happens inside.
 */
import type { DescMessage, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import type { Provider } from "../../src/core/index.ts";
import type { Diagnostic } from "../../src/diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import {
  formatStackTrace,
  internalErrorDiagnostic,
  PlainError,
} from "../../src/diagnostics/internal-error.ts";
import { createMethod, type Method, type MethodSchema } from "../../src/platform/grpc/protobuf.ts";
import { type BlockSchema, schemaType } from "../../src/values/schema/schema.ts";
import type { Type } from "../../src/values/type.ts";
import type { Log } from "../log.ts";
import type { UncaughtErrorGuard } from "../uncaught-error-guard.ts";
import { toWireDiagnostics } from "../wire/diagnostics.ts";
import { WireValueError } from "../wire/values.ts";

/** What calls of one connection share. */
export interface RpcContext {
  readonly provider: Provider;
  readonly log: Log;
}

/** The implementation of one method of the service `tfplugin6.Provider`. */
export interface RpcHandler<Request extends DescMessage, Response extends DescMessage> {
  handle(
    request: MessageShape<Request>,
    context: RpcContext,
  ): MessageInitShape<Response> | Promise<MessageInitShape<Response>>;
  /** Builds the response when the call has failed and only diagnostics can be reported. */
  failed(diagnostics: readonly Diagnostic[]): MessageInitShape<Response>;
}

/** Declares a call. Its types follow from the generated method. */
export const rpc = <Request extends DescMessage, Response extends DescMessage>(
  method: MethodSchema<Request, Response>,
  handler: NoInfer<RpcHandler<Request, Response>>,
): Method<Request, Response> & RpcHandler<Request, Response> => ({ ...createMethod(method), ...handler });

/** A call with any request and response type, as the server sees it. */
export type AnyRpc = Method<DescMessage, DescMessage> & RpcHandler<DescMessage, DescMessage>;

/** Builds a response that has no other field than its diagnostics. */
export const diagnosticsResponse = (diagnostics: readonly Diagnostic[]) => ({
  diagnostics: toWireDiagnostics(diagnostics),
});

/**
 * Bytes of a request to bytes of the response. Never rejects: whatever goes wrong inside becomes a diagnostic, because
 * a broken call would leave OpenTofu with "the plugin did not respond" and nothing to go by.
 */
export async function handleRpc(
  call: AnyRpc,
  request: Uint8Array,
  open: () => Promise<RpcContext>,
  { log, faults }: { readonly log: Log; readonly faults: UncaughtErrorGuard },
): Promise<Buffer> {
  const start = performance.now();
  const handle = async (): Promise<Buffer> =>
    call.response.encode(await call.handle(call.request.decode(request), await open()));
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
    return call.response.encode(call.failed([problem]));
  }
}

/** The other side is at fault, or a state that it read. */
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
  let type = typesBySchema.get(schema);
  if (type === undefined) {
    type = schemaType(schema);
    typesBySchema.set(schema, type);
  }
  return type;
}

/** The type of the provider's configuration. */
export const providerType = ({ provider }: RpcContext): Type => cachedSchemaType(provider.schema.provider);

/**
 * The type of a resource's objects.
 *
 * @throws Error when there is no such resource, which core checks before
 */
export function resourceType(name: string, { provider }: RpcContext): Type {
  const schema = provider.schema.resources.get(name);
  if (schema === undefined) throw new PlainError(`unknown resource type "${name}"`);
  return cachedSchemaType(schema);
}

/**
 * The type of a data source's objects.
 *
 * @throws Error when there is no such data source, which core checks before
 */
export function dataSourceType(name: string, { provider }: RpcContext): Type {
  const schema = provider.schema.dataSources.get(name);
  if (schema === undefined) throw new PlainError(`unknown data source "${name}"`);
  return cachedSchemaType(schema);
}
