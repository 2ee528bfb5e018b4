/**
 * @module Parses import IDs, which identify a host and an object on it. The two forms are
 * `ssh://USER@ADDRESS:PORT/IDENTITY` and `CIRCUIT/HOST:IDENTITY`. `conn3x import` also accepts `IDENTITY` alone.
 * The `identity` of an `import` block is passed as a third form, which is a JSON object.
 */
import type { Plain, PlainObject } from "../../values/plain-data.ts";

export interface ImportTarget {
  /** The settings for the `ssh` block of the imported instance. */
  readonly ssh: PlainObject;
  /**
   * The path or name of the object, including the leading slash. It is used literally, so spaces and colons need no
   * escaping.
   */
  readonly identity: string;
}

/** A reference to a host by name, as in the import ID `CIRCUIT/HOST:IDENTITY`. */
export interface ImportIdHostReference {
  /** The name of the `circuit` block that lists the host, optionally prefixed with a module address. */
  readonly circuit: string;
  readonly host: string;
}

/** Parses an import ID of the form `ssh://USER@ADDRESS:PORT/IDENTITY`. Returns undefined for any other form. */
export function parseSshImportId(id: string): ImportTarget | undefined {
  const match = /^ssh:\/\/(?:([^@/]+)@)?(?:\[([^\]]+)\]|([^:/[\]]+))(?::(\d+))?(\/.+)$/.exec(id);
  if (match === null) return undefined;
  const [, user, literal, name, port, identity] = match;
  return {
    identity: identity!,
    ssh: {
      address: literal ?? name!,
      ...(user === undefined ? {} : { user }),
      ...(port === undefined ? {} : { port: Number(port) }),
      bastion: [],
    },
  };
}

/** Parses an import ID of the form `CIRCUIT/HOST:IDENTITY`. Returns undefined for any other form. */
export function parseCircuitImportId(
  id: string,
): (ImportIdHostReference & Pick<ImportTarget, "identity">) | undefined {
  const match = /^([^/:]+)\/([A-Za-z0-9._-]+):(.+)$/.exec(id);
  if (match === null) return undefined;
  const [, circuit, host, identity] = match;
  return {
    circuit: circuit!,
    host: host!,
    identity: withLeadingSlash(identity!),
  };
}

/** Returns the identity in an import ID that names no host. Returns undefined for any other form. */
export function parseHostlessImportId(id: string): string | undefined {
  if (id === "" || parseIdentityImportId(id) !== undefined) return undefined;
  const namesHost = /^\w+:\/\//.test(id) || parseCircuitImportId(id) !== undefined;
  return namesHost ? undefined : withLeadingSlash(id);
}

/** Converts a resource identity to an import ID. The result is the same before and after an engine's type conversion. */
export function formatIdentityImportId(identity: PlainObject): string {
  const names = Object.keys(identity)
    .filter((name) => identity[name] !== null)
    .sort();
  return JSON.stringify(Object.fromEntries(names.map((name) => [name, identity[name]])), (_, value: Plain) =>
    typeof value === "object" ? value : String(value),
  );
}

/** Parses the result of {@link formatIdentityImportId}. Returns undefined for any other form. */
export function parseIdentityImportId(id: string): PlainObject | undefined {
  try {
    return id.startsWith("{") ? (JSON.parse(id) as PlainObject) : undefined;
  } catch {
    return undefined;
  }
}

const withLeadingSlash = (identity: string): string => (identity.startsWith("/") ? identity : `/${identity}`);
