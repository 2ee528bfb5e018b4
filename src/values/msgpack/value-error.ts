/** @module The errors that occur when values are encoded to or decoded from MessagePack. */
import { formatPath, type Path, type PathStep } from "../path.ts";
import type { Type } from "../type.ts";
import type { Value } from "../value.ts";

/**
 * Thrown for invalid MessagePack data or an unexpected type. {@link withErrorPath} adds the attribute path to the
 * message.
 */
export class MsgpackError extends Error {
  override readonly name = "MsgpackError";
}

/**
 * Thrown if a value being encoded or decoded does not match the expected type. The message includes the attribute path,
 * but never the value.
 */
export class MsgpackValueError extends Error {
  override readonly name = "MsgpackValueError";
  /** The path of the invalid part within the value. */
  readonly path: Path;

  constructor(message: string, path: Path, options?: ErrorOptions) {
    super(message, options);
    this.path = path;
  }
}

/**
 * Runs `callback` with a mutable path that `callback` must keep up to date. A MsgpackError is rethrown as a MsgpackValueError
 * with the current path.
 */
export function withErrorPath<T>(callback: (path: PathStep[]) => T): T {
  const path: PathStep[] = [];
  try {
    return callback(path);
  } catch (error) {
    if (!(error instanceof MsgpackError)) throw error;
    const location = path.length === 0 ? "" : `${formatPath(path)}: `;
    throw new MsgpackValueError(location + error.message, [...path], { cause: error });
  }
}

export function typeMismatchError(type: Type, value?: Value): MsgpackError {
  return new MsgpackError(`${type.kind} is required${value === undefined ? "" : `, not ${value.type.kind}`}`);
}
