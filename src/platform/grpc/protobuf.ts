/**
 * @module Encodes and decodes the messages that `npm run protobuf` generates, with `@bufbuild/protobuf`.
 */
import {
  create,
  type DescField,
  type DescMessage,
  type DescMethod,
  fromBinary,
  type MessageInitShape,
  type MessageShape,
  ScalarType,
  toBinary,
} from "@bufbuild/protobuf";
import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import { DisplayableError } from "../../diagnostics/internal-error.ts";

/** An error for bytes that are not a valid message of the expected type. The error message never quotes a value. */
export class ProtobufError extends DisplayableError {
  override readonly name = "ProtobufError";
}

/** Converts messages of one type to and from the binary format. */
export interface ProtobufCodec<Schema extends DescMessage> {
  /** Encodes a message, using default values for omitted fields. */
  encode(message: MessageInitShape<Schema>): Buffer;
  /** Decodes a message, and throws {@link ProtobufError} if the bytes are invalid. */
  decode(bytes: Uint8Array): MessageShape<Schema>;
}

/**
 * Whether the decoder skips or rejects unknown fields. Use `"refuse"` for messages that describe actions to perform,
 * where ignoring a field would be unsafe.
 */
export type UnknownFieldPolicy = "skip" | "refuse";

/** Creates the codec for a generated message schema. */
export function createCodec<Schema extends DescMessage>(
  schema: Schema,
  unknownFields: UnknownFieldPolicy = "skip",
): ProtobufCodec<Schema> {
  return {
    encode(message) {
      const bytes = toBinary(schema, create(schema, message));
      return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    },
    decode(bytes) {
      try {
        checkFields(schema, bytes, unknownFields);
        return fromBinary(schema, bytes, { readUnknownFields: false });
      } catch (error) {
        if (error instanceof ProtobufError || !(error instanceof Error)) throw error;
        // The library's error messages are safe to show, because they contain field numbers and wire types but no
        // values.
        throw new ProtobufError(error instanceof RangeError ? "the message is truncated" : error.message);
      }
    },
  };
}

/** A unary gRPC method with the codecs of its messages. */
export interface GrpcMethod<Request extends DescMessage, Response extends DescMessage> {
  /** The name of the method, such as `Plan`. */
  readonly name: string;
  /** The HTTP/2 path of the method, such as `/conn3x.resource.v1.Resource/Plan`. */
  readonly path: string;
  readonly request: ProtobufCodec<Request>;
  readonly response: ProtobufCodec<Response>;
}

/** A method of a generated service, such as `Resource.method.plan`. */
export type MethodSchema<Request extends DescMessage, Response extends DescMessage> = Pick<
  DescMethod,
  "name" | "parent"
> & { readonly input: Request; readonly output: Response };

/** Creates the path and the codecs for a method of a generated service. */
export function createMethod<Request extends DescMessage, Response extends DescMessage>(
  { name, parent, input, output }: MethodSchema<Request, Response>,
  unknownFields: UnknownFieldPolicy = "skip",
): GrpcMethod<Request, Response> {
  return {
    name,
    path: `/${parent.typeName}/${name}`,
    request: createCodec(input, unknownFields),
    response: createCodec(output, unknownFields),
  };
}

const maxVarintBytes = 10;

/**
 * Checks the framing of a message and of its nested messages. The library reads a known field by its declared type and ignores
 * the wire type, so it would misread a message from a plug-in that was built with a different `.proto` file.
 */
function checkFields(schema: DescMessage, bytes: Uint8Array, unknownFields: UnknownFieldPolicy): void {
  const reader = new BinaryReader(bytes);
  while (reader.pos < reader.len) {
    const [number, wireType] = reader.tag();
    if (wireType === WireType.StartGroup || wireType === WireType.EndGroup)
      throw new ProtobufError(`wire type ${wireType} is not supported`);
    const field = schema.fields.find((candidate) => candidate.number === number);
    if (field === undefined && unknownFields === "refuse")
      throw new ProtobufError(`field ${number} is unknown`);
    const expected = field === undefined ? wireType : declaredWireType(field);
    if (wireType !== expected)
      throw new ProtobufError(`a field has wire type ${wireType} instead of ${expected}`);
    if (field?.message !== undefined && field.fieldKind !== "map")
      checkFields(field.message, reader.bytes(), unknownFields);
    else if (reader.skip(wireType).length > maxVarintBytes && wireType === WireType.Varint)
      throw new ProtobufError("a varint has more than ten bytes");
  }
}

/**
 * Returns the expected wire type of a field. Conn3x's `.proto` files have no floating-point, fixed-width or packed
 * fields.
 */
function declaredWireType({ fieldKind, scalar }: DescField): WireType {
  const isText = scalar === ScalarType.STRING || scalar === ScalarType.BYTES;
  const isVarint = fieldKind === "enum" || (fieldKind === "scalar" && !isText);
  return isVarint ? WireType.Varint : WireType.LengthDelimited;
}
