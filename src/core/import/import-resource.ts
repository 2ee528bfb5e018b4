/**
 * @module Imports an existing object, named by its location: `ssh://USER@ADDRESS:PORT/IDENTITY`, or by its
 * circuit and host: `CIRCUIT/HOST:IDENTITY`.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { circuitLogin, sshBlock } from "../../host/login/index.ts";
import { isCheckoutUntrusted } from "../../platform/files/boundary.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { at } from "../../values/path.ts";
import { fromPlain, type PlainObject } from "../../values/plain.ts";
import { type BlockSchema, schemaType, showValues } from "../../values/schema/schema.ts";
import { objectValue, type Value } from "../../values/value.ts";
import { getPath, isEntries } from "../../values/walk.ts";
import { type Context, diagnosticOf, Failure, sessionFor } from "../context.ts";
import type { ImportedInstance } from "../provider.ts";
import { isOurs } from "../read/ours.ts";
import { untrustedFailure } from "../read/untrusted-reads.ts";
import { encodePrivate, noPrivateData } from "../stored/private-data.ts";
import { hashesOfFound } from "../stored/write-only.ts";
import { addressedTarget, namedTarget } from "./import-id.ts";

export interface ImportResponse {
  readonly imported: readonly ImportedInstance[];
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * @param id `ssh://`, a login whose other settings are the provider's, and the object's path or name after a slash; or a
 *   circuit's host, a colon, and the same
 * @param login where it is known: the `ssh` object of the host that the id names; else of the instance that it becomes,
 *   whose settings count beside the id's
 */
export async function importResource(
  context: Context,
  type: string,
  id: string,
  login?: Value,
): Promise<ImportResponse> {
  try {
    return { imported: [await importOne(context, type, id, login)], diagnostics: [] };
  } catch (error) {
    return { imported: [], diagnostics: [diagnosticOf(error)] };
  }
}

async function importOne(
  context: Context,
  type: string,
  id: string,
  login: Value | undefined,
): Promise<ImportedInstance> {
  if (isCheckoutUntrusted()) throw untrustedFailure("An import could reveal any file or object on the host");
  const kind = context.kinds.get(type)!;
  if (kind.role === "action" || kind.imported === undefined) {
    throw refusal(
      "import-not-supported",
      "Resource type does not support import",
      `${type} cannot be imported, because it has no object on the host that an import ID could identify. Apply the configuration instead. Anything that is already in the desired state is not changed.`,
    );
  }
  const form = formOf(kind);
  const { identity, ssh } = targetOf(context, id, login, form);
  const settings = kind.imported(identity);
  const { schema } = kind;
  checkSettings(schema, settings, id, form);
  const unset = Object.fromEntries(Object.keys(schema.attributes).map((name) => [name, null]));
  const object: PlainObject = { ...unset, ...settings };
  const session = sessionFor(context, ssh);
  const found = await context.facts.read(session, kind, object, "refresh");
  if (found.state === "unreadable")
    throw refusal(
      "host-read-failed",
      "Failed to read from the host",
      `${kind.id.of(object)} ${found.why}. ${form}`,
    );
  const isThere =
    found.state === "present" && isOurs(kind, found.facts, object) && (kind.isPresent?.(found.facts) ?? true);
  if (!isThere)
    throw refusal(
      "import-object-not-found",
      "Cannot import non-existent object",
      `The ${kind.name} ${kind.id.of(object)} does not exist on the host. ${form}`,
    );
  const observed = kind.observe(found.facts, object);
  const secrets = await hashesOfFound(context.hashes, kind, observed, found.facts);
  const state = { ...observed, id: kind.id.of(observed), revision: context.mint() };
  return {
    type,
    state: withSsh(fromPlain(state, schemaType(schema)), ssh),
    private: encodePrivate(schema, { ...noPrivateData, existedBefore: true, imported: true, secrets }),
  };
}

/** The `id` that a state shows is not always what an import takes, so every error about an identity says what is. */
function formOf({ name, id, importForm }: Pick<StepKind<unknown>, "name" | "id" | "importForm">): string {
  const form = importForm ?? id.from[0]?.toUpperCase() ?? "any word, because a host has only one such object";
  return `For ${name}, the part of the import ID after the host is ${form}.`;
}

/**
 * @param form a sentence on the kind's identity
 * @throws Failure when the id has no login, or one that is not allowed
 */
function targetOf(
  context: Context,
  id: string,
  login: Value | undefined,
  form: string,
): { readonly identity: string; readonly ssh: Value } {
  const named = namedTarget(id);
  if (named !== undefined)
    return { identity: named.identity, ssh: login ?? loginNamed(context, named.circuit, named.host) };
  const target = addressedTarget(id);
  if (target === undefined) {
    throw refusal(
      "invalid-import-id",
      "Invalid import ID",
      `The import ID "${id}" must have the form ssh://USER@ADDRESS:PORT/IDENTITY or CIRCUIT/HOST:IDENTITY. For example, use ssh://deploy@10.0.1.5/etc/motd for a file, or ssh://deploy@10.0.1.5/nginx for a service. ${form}`,
    );
  }
  if (String(target.ssh.user ?? "").includes(":")) {
    throw refusal(
      "invalid-import-id",
      "Invalid import ID",
      "The import ID must not contain a password, because IDs appear in the output. Set the password in the ssh block of the circuit or the provider instead.",
    );
  }
  checkSettings(sshBlock, target.ssh, id);
  return { identity: target.identity, ssh: loginAt(target.ssh, login) };
}

/** By the entry of the provider's `circuit_logins` of that name, where that says the address. */
function loginNamed({ configured }: Context, circuit: string, host: string): Value {
  const login = `${circuit}/${host}`;
  const ssh = fromPlain({ login, bastion: [] }, schemaType(sshBlock));
  const entry = circuitLogin(configured.now.circuitLogins, ssh);
  if (entry === undefined || "problem" in entry || getPath(entry, [{ key: "address" }]) === undefined) {
    throw refusal(
      "invalid-import-id",
      "Invalid import ID",
      `The connection settings for ${login} are not available. Either no circuit named ${circuit} has a host ${host} whose login is known before apply, or OpenTofu or Terraform was run directly instead of through conn3x. Specify the host by its address instead: ssh://USER@ADDRESS:PORT/IDENTITY.`,
    );
  }
  return ssh;
}

/** The configured login where it leads to the same address, as whom and where the id says. */
function loginAt(target: PlainObject, configured: Value | undefined): Value {
  const named = fromPlain(target, schemaType(sshBlock));
  if (configured === undefined || !isEntries(configured.data) || !isEntries(named.data)) return named;
  if (getPath(configured, at("address"))?.data !== target.address) return named;
  const reported = [...named.data].filter(([name]) => name in target && name !== "bastion");
  return objectValue(new Map([...configured.data, ...reported]));
}

const withSsh = (state: Value, ssh: Value): Value =>
  isEntries(state.data) ? objectValue(new Map([...state.data, ["ssh", ssh]])) : state;

const refusal = (code: string, summary: string, detail: string): Failure =>
  new Failure(errorDiagnostic(code, summary, detail));

function checkSettings({ attributes }: BlockSchema, settings: PlainObject, id: string, form = ""): void {
  for (const [name, value] of Object.entries(settings)) {
    const problem = attributes[name]?.check?.(value, showValues);
    if (problem !== undefined)
      throw refusal(
        "invalid-import-id",
        "Invalid import ID",
        `In the import ID "${id}", ${name} ${problem}. ${form}`.trimEnd(),
      );
  }
}
