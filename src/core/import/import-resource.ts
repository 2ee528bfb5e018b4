/** @module Imports an existing object from a host into the state. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findCircuitLogin, sshBlock } from "../../host/login/index.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import { withoutUndefined } from "../../resources/framework/hook-requests.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { observeObject } from "../../resources/framework/step-lifecycle.ts";
import { toOnboardedRevision } from "../../revision/handlers/markers.ts";
import { generateRevision } from "../../revision/revision.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { convert } from "../../values/convert.ts";
import { friendlyTypeName } from "../../values/format-type.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { fromPlain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { withoutWriteOnly } from "../../values/schema/attribute-flags.ts";
import { type BlockSchema, schemaType, showValues } from "../../values/schema/schema.ts";
import { dynamicType } from "../../values/type.ts";
import { isNull, objectValue, type Value } from "../../values/value.ts";
import { findImportSettings } from "../credentials/import-settings.ts";
import type { ImportedInstance } from "../provider.ts";
import { getSession, InstanceFailure, type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { isOnHost } from "../read/step-facts.ts";
import { untrustedFailure } from "../read/untrusted-reads.ts";
import { encodePrivate, noPrivateData } from "../stored/private-data.ts";
import { flagSecretVariants, hashImportedSecrets } from "../stored/write-only-settings.ts";
import {
  parseCircuitImportId,
  parseHostlessImportId,
  parseIdentityImportId,
  parseSshImportId,
} from "./import-id.ts";
import { findIdentitySchema } from "./resource-identity.ts";

export interface ImportResponse {
  readonly imported: readonly ImportedInstance[];
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Reads the object that an import ID identifies, and returns it as a new instance.
 * @param id `ssh://USER@ADDRESS:PORT/IDENTITY` or `CIRCUIT/HOST:IDENTITY`, where the identity is the object's path or
 *   name. The identity alone is enough if `login` is set.
 * @param login the configured `ssh` block, if it is known. For a circuit ID, this is the block of the named host. For
 *   other IDs, it is the block of the target instance, which supplies the settings that the ID omits.
 * @param configured the names of the target resource's arguments. A plain engine does not send them, so the target is
 *   then assumed to use the write-only forms that any step of its type uses.
 */
export async function importResource(
  context: ProviderContext,
  type: string,
  id: string,
  login?: Value,
  configured: readonly string[] = context.configured.now.writeOnlyForms.map((one) =>
    one.replace(`${type}.`, ""),
  ),
): Promise<ImportResponse> {
  try {
    return { imported: [await importOne(context, type, id, login, configured)], diagnostics: [] };
  } catch (error) {
    return { imported: [], diagnostics: [toDiagnostic(error)] };
  }
}

async function importOne(
  context: ProviderContext,
  type: string,
  id: string,
  login: Value | undefined,
  configured: readonly string[],
): Promise<ImportedInstance> {
  if (isCheckoutUntrusted()) throw untrustedFailure("An import could reveal any file or object on the host");
  const kind = context.kinds.get(type)!;
  if (kind.role === "action" || kind.import === undefined) {
    throw importFailure(
      "import-not-supported",
      "Resource type does not support import",
      `${type} cannot be imported, because it has no object on the host that an import ID could identify. Apply the configuration instead. Anything that is already in the desired state is not changed.`,
    );
  }
  const identity = parseIdentityImportId(id);
  const { settings, ssh, form } = identity
    ? resolveIdentity(kind, identity, id, login)
    : resolveId(context, kind, id, login);
  const { schema } = kind;
  checkSettings(schema, settings, id, form);
  const unset = Object.fromEntries(Object.keys(schema.attributes).map((name) => [name, null]));
  const flags = flagSecretVariants(kind, configured);
  const object: PlainObject = { ...unset, ...flags, ...findImportSettings(context, kind), ...settings };
  const session = getSession(context, ssh);
  const found = await context.facts.read(session, kind, object, "refresh");
  if (found.state === "unreadable")
    throw importFailure(
      "host-read-failed",
      "Failed to read from the host",
      `${formatId(kind, object)} ${found.why}. ${form}`,
    );
  if (found.state === "absent" || !isOnHost(kind, found, object))
    throw importFailure(
      "import-object-not-found",
      "Cannot import non-existent object",
      `The ${kind.name} ${formatId(kind, object)} does not exist on the host. ${form}`,
    );
  const observed = observeObject(kind, object, found.facts);
  const secrets = await hashImportedSecrets(context.hashes, kind, observed, found.facts);
  // An import does not change the host, so `-adopt` may record the handlers of the step (rule C18).
  const revision = toOnboardedRevision(generateRevision());
  const state = { ...observed, id: formatId(kind, observed), revision };
  return {
    type,
    state: withSsh(withoutWriteOnly(schema, fromPlain(state, schemaType(schema))), ssh),
    private: encodePrivate(schema, { ...noPrivateData, imported: true, secrets }),
  };
}

interface ResolvedImport {
  /** The settings that select the object. */
  readonly settings: PlainObject;
  readonly ssh: Value;
  /** A sentence that describes the expected input, for use in errors. */
  readonly form: string;
}

function resolveId(
  context: ProviderContext,
  kind: StepKind,
  id: string,
  login: Value | undefined,
): ResolvedImport {
  const form = describeIdFormat(kind);
  const { identity, ssh } = resolveImportTarget(context, id, login, form);
  return { settings: withoutUndefined(kind.import!.parse({ id: identity })), ssh, form };
}

/** @throws InstanceFailure if the identity does not conform to the kind's identity schema */
function resolveIdentity(
  kind: StepKind,
  identity: PlainObject,
  id: string,
  login: Value | undefined,
): ResolvedImport {
  const { attributes } = findIdentitySchema(kind)!;
  const names = attributes.map(({ name, isRequired }) => (isRequired ? name : `${name} (optional)`));
  const form = `For ${kind.name}, an identity has these attributes: ${names.join(", ")}.`;
  const invalid = (name: string, problem: string) =>
    importFailure(
      "invalid-import-id",
      "Invalid import identity",
      `The attribute "${name}" ${problem}. ${form}`,
    );
  const entries = Object.entries(identity).map(([name, value]) => {
    const type = attributes.find((one) => one.name === name)?.type;
    if (type === undefined) throw invalid(name, "is not supported");
    const converted = convert(fromPlain(value, dynamicType), type);
    if (!("value" in converted)) throw invalid(name, `must be a ${friendlyTypeName(type)}`);
    return [name, toPlain(converted.value)] as const;
  });
  const missing = attributes.find(({ name, isRequired }) => isRequired && (identity[name] ?? null) === null);
  if (missing !== undefined) throw invalid(missing.name, "is required");
  const { ssh_address: address, ssh_port: port, ...settings } = Object.fromEntries(entries);
  const host = withoutUndefined({ address, port, bastion: [] });
  checkSettings(sshBlock, host, id);
  return { settings, ssh: mergeImportLogin(host, login), form };
}

/**
 * Returns a sentence that describes the import ID format of a resource type. Error messages include it because the `id`
 * in the state is not always a valid import ID.
 */
function describeIdFormat(kind: StepKind): string {
  return `For ${kind.name}, the part of the import ID after the host is ${describeImportIdentity(kind)}.`;
}

/** Describes the part of a resource type's import ID that follows the host, such as `NAME or USER/NAME`. */
export const describeImportIdentity = (kind: StepKind): string =>
  kind.import?.format ??
  kind.occupies.id.from[0]?.toUpperCase() ??
  "an arbitrary name, because each host has only one object of this type";

/**
 * Parses an import ID into the path or name of the object and the `ssh` block for its host.
 * @param form a sentence that describes the expected ID format, for use in errors
 * @throws InstanceFailure if the ID is malformed, contains a password or names an unknown host
 */
function resolveImportTarget(
  context: ProviderContext,
  id: string,
  login: Value | undefined,
  form: string,
): { readonly identity: string; readonly ssh: Value } {
  const named = parseCircuitImportId(id);
  if (named !== undefined)
    return {
      identity: named.identity,
      ssh: login ?? loginForCircuitHost(context, named.circuit, named.host),
    };
  const identity = parseHostlessImportId(id);
  if (identity !== undefined && login !== undefined && !isNull(login)) return { identity, ssh: login };
  const target = parseSshImportId(id);
  if (target === undefined) {
    throw importFailure(
      "invalid-import-id",
      "Invalid import ID",
      `The import ID "${id}" must have the form ssh://USER@ADDRESS:PORT/IDENTITY or CIRCUIT/HOST:IDENTITY. For example, use ssh://deploy@192.0.2.5/etc/motd for a file, or ssh://deploy@192.0.2.5/nginx for a service. ${form}`,
    );
  }
  if (String(target.ssh.user ?? "").includes(":")) {
    throw importFailure(
      "invalid-import-id",
      "Invalid import ID",
      "The import ID must not contain a password, because IDs appear in the output. Set the password in the ssh block of the circuit or the provider instead.",
    );
  }
  checkSettings(sshBlock, target.ssh, id);
  return { identity: target.identity, ssh: mergeImportLogin(target.ssh, login) };
}

/**
 * Returns an `ssh` block that refers to a host's entry in the provider's `circuit_logins` setting. Throws an
 * `InstanceFailure` if the entry is missing or does not have an address.
 */
function loginForCircuitHost({ configured }: ProviderContext, circuit: string, host: string): Value {
  const login = `${circuit}/${host}`;
  const ssh = fromPlain({ login, bastion: [] }, schemaType(sshBlock));
  const entry = findCircuitLogin(configured.now.circuitLogins, ssh);
  if (entry === undefined || "problem" in entry || getPath(entry, [{ key: "address" }]) === undefined) {
    throw importFailure(
      "invalid-import-id",
      "Invalid import ID",
      `The connection settings for ${login} are not available. This form of ID requires a circuit named ${circuit} with a host ${host} whose connection settings are known before apply. It does not work if you run OpenTofu or Terraform directly instead of through conn3x. Specify the host by its address instead: ssh://USER@ADDRESS:PORT/IDENTITY.`,
    );
  }
  return ssh;
}

/**
 * Builds the `ssh` block for an `ssh://` import ID. Settings that the ID omits are taken from the configured `ssh`
 * block if its address matches.
 */
function mergeImportLogin(target: PlainObject, configured: Value | undefined): Value {
  const named = fromPlain(target, schemaType(sshBlock));
  if (configured === undefined || !isEntries(configured.data) || !isEntries(named.data)) return named;
  if (getPath(configured, at("address"))?.data !== target.address) return named;
  const reported = [...named.data].filter(([name]) => name in target && name !== "bastion");
  return objectValue(new Map([...configured.data, ...reported]));
}

const withSsh = (state: Value, ssh: Value): Value =>
  isEntries(state.data) ? objectValue(new Map([...state.data, ["ssh", ssh]])) : state;

const importFailure = (code: string, summary: string, detail: string): InstanceFailure =>
  new InstanceFailure(errorDiagnostic(code, summary, detail));

function checkSettings({ attributes }: BlockSchema, settings: PlainObject, id: string, form = ""): void {
  for (const [name, value] of Object.entries(settings)) {
    const problem = attributes[name]?.check?.(value, showValues);
    if (problem !== undefined)
      throw importFailure(
        "invalid-import-id",
        "Invalid import ID",
        `In the import ID "${id}", ${name} ${problem}. ${form}`.trimEnd(),
      );
  }
}
