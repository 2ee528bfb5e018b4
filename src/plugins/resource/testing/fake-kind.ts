/**
 * @module A fake resource plug-in that manages a one-word file. Tests can override individual methods. Messages are
 * encoded with protobufjs from the published `.proto` file, which verifies that Conn3x's codec matches that file.
 */
import { join } from "node:path";
import protobuf from "protobufjs";
import { type GrpcRequestSender, methodName } from "../../program/grpc-method-call.ts";

export const protoFile = join(import.meta.dirname, "../../../../proto/resource.proto");
const root = protobuf.loadSync(protoFile);
const { methods } = root.lookupService("Resource");

export type Request = ReturnType<protobuf.Type["toObject"]>;
/**
 * The handlers of the fake plug-in, keyed by method name. If a handler returns a Buffer, it is sent without encoding.
 */
export type MethodHandlers = Readonly<Record<string, (request: Request) => object>>;

export const fakeSchema = {
  id: "{path}",
  optionalMethods: ["Check", "Plan", "Changed", "PlanCheck", "Import"],
  attributes: [
    { name: "path", type: "string", required: true, identity: true },
    { name: "word", type: "string", optional: true, observed: true, defaultJson: '"usual"' },
    { name: "tokens", type: '["map","string"]', optional: true, sensitive: true },
    { name: "size", type: "number", computed: true },
  ],
};

const parseObject = ({ json }: { json: string }) => JSON.parse(json);

const defaultHandlers: MethodHandlers = {
  GetSchema: () => fakeSchema,
  Query: ({ subjects }) => ({ script: `cat ${parseObject(subjects[0]).path} 2>/dev/null || :` }),
  Parse: ({ stdout }) => ({
    found: [stdout === undefined ? { absent: true } : { factsJson: `"${stdout}"` }],
  }),
  Observe: ({ factsJson }) => ({ observedJson: `{"word":${factsJson}}` }),
  Changed: ({ proposed }) => ({ action: proposed }),
  Operate: ({ want }) => ({
    operations: [{ put: { path: parseObject(want).path, content: Buffer.from(parseObject(want).word) } }],
  }),
  Remove: ({ prior }) => ({
    operations: [{ run: { script: `rm ${parseObject(prior).path}`, purpose: "remove it" } }],
  }),
};

/**
 * Creates a `GrpcRequestSender` function that is backed by the fake plug-in.
 *
 * @param onRequest a callback that receives each decoded request
 */
export const fakeSend =
  (
    handlers: MethodHandlers = {},
    onRequest?: (method: string, request: Request) => void,
  ): GrpcRequestSender =>
  (path, bytes) => {
    const name = methodName(path);
    const [requestType, responseType] = [
      root.lookupType(methods[name]!.requestType),
      root.lookupType(methods[name]!.responseType),
    ];
    const request = requestType.toObject(requestType.decode(bytes), { enums: String });
    onRequest?.(name, request);
    const response = (handlers[name] ?? defaultHandlers[name])?.(request) ?? {};
    return Buffer.isBuffer(response)
      ? response
      : responseType.encode(responseType.fromObject(response)).finish();
  };
