/**
 * @module The error for a value that does not have the type that it is encoded or decoded as.
 */
import { formatPath, type Path, type PathStep } from "../path.ts";
import type { Type } from "../type.ts";
import type { Value } from "../value.ts";

/** Bytes that are not MessagePack, or an item of the wrong kind. {@link withErrorPath} adds the path. */
export class MsgpackError extends Error {
  override readonly name = "MsgpackError";
}

/** A value that is not of the type, or bytes that are no value of it. The message names the path, never a value. */
export class MsgpackValueError extends Error {
  override readonly name = "MsgpackValueError";

  constructor(
    message: string,
    /** Where in the value it is. */
    readonly path: Path,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** Runs `act` with a path that it keeps up to date, and says in an error where it was. */
export function withErrorPath<T>(act: (path: PathStep[]) => T): T {
  const path: PathStep[] = [];
  try {
    return act(path);
  } catch (error) {
    if (!(error instanceof MsgpackError)) throw error;
    const location = path.length === 0 ? "" : `${formatPath(path)}: `;
    throw new MsgpackValueError(location + error.message, [...path], { cause: error });
  }
}

export function typeMismatchError(type: Type, value?: Value): MsgpackError {
  return new MsgpackError(`${type.kind} is required${value === undefined ? "" : `, not ${value.type.kind}`}`);
}
