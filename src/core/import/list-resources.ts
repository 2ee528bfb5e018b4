/**
 * @module Reads the objects that a query has found on a host. An object is left out with a warning if it cannot be imported
 * or shown safely, so that one user's entry cannot fail the query or the import of the others.
 */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import {
  escapeCiCommands,
  sanitizeLine,
  sanitizeText,
  shortenLongWords,
} from "../../diagnostics/terminal-text.ts";
import { normalizeLogin, sshBlock } from "../../host/login/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { fromPlain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { SecretLocator } from "../../values/secrets/locate-secrets.ts";
import type { Value } from "../../values/value.ts";
import { isHostLevelDiagnostic } from "../hosts/host-diagnostics.ts";
import type { FoundObject, ListRequest, ListResponse } from "../provider.ts";
import { getSession, InstanceFailure, type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { validateResource } from "../validate/validate.ts";
import { generateConfig } from "./generate-config.ts";
import { formatIdentityImportId } from "./import-id.ts";
import { importResource } from "./import-resource.ts";

type Result = ListResponse["results"][number];

/** An object that is left out, and a sentence with the reason. */
interface Omission {
  readonly name: string;
  readonly reason: string;
}

/** Concurrent reads share one request to the host, which must finish within the login's `command_timeout`. */
const maxConcurrentReads = 25;
const maxNamedOmissions = 20;
const maxWordLength = 120;
const locator = new SecretLocator();

/** Returns the objects of a `list` block. A host that cannot be searched is an error. */
export async function listResources(
  context: ProviderContext,
  { type, config, limit, findObjects }: ListRequest,
): Promise<ListResponse> {
  const host = toPlain(config) as PlainObject;
  const login = fromPlain(
    { address: host.ssh_address!, port: host.ssh_port!, bastion: [] },
    schemaType(sshBlock),
  );
  try {
    const found = await findObjects(getSession(context, login));
    const listed = found.slice(0, limit);
    const read: (Result | Omission)[] = [];
    for (let start = 0; start < listed.length; start += maxConcurrentReads) {
      const batch = listed.slice(start, start + maxConcurrentReads);
      read.push(...(await Promise.all(batch.map((one) => readObject(context, type, host, one)))));
    }
    const omissions = read.filter((one) => "reason" in one);
    const diagnostics: Diagnostic[] = [];
    if (omissions.length > 0) diagnostics.push(omissionWarning(omissions));
    if (found.length > limit) diagnostics.push(limitWarning(limit, found.length));
    return { results: read.filter((one) => "state" in one), diagnostics };
  } catch (error) {
    return { results: [], diagnostics: [toDiagnostic(error)] };
  }
}

/** @throws InstanceFailure if the host has become unavailable */
async function readObject(
  context: ProviderContext,
  type: string,
  host: PlainObject,
  found: FoundObject,
): Promise<Result | Omission> {
  const name = toPrintable(found.name);
  const unsafe = checkStrings(found.settings);
  if (unsafe !== undefined) return { name, reason: unsafe };
  const id = formatIdentityImportId({ ...host, ...found.settings });
  const { imported, diagnostics } = await importResource(context, type, id);
  const [error] = diagnostics;
  if (error !== undefined && isHostLevelDiagnostic(error)) throw new InstanceFailure(error);
  if (error !== undefined) return { name, reason: toPrintable(error.detail) };
  const { state } = imported[0]!;
  const reason = checkGeneratedConfig(context.kinds.get(type)!, state);
  return reason === undefined ? { name, state } : { name, reason };
}

/** Returns the reason why the generated configuration of an object must not be used, or undefined if there is none. */
function checkGeneratedConfig(kind: Kind, state: Value): string | undefined {
  const config = normalizeLogin(generateConfig(kind.schema, state));
  const unsafe = checkStrings(toPlain(config) as PlainObject);
  if (unsafe !== undefined) return unsafe;
  const error = validateResource(kind, config).find(({ severity }) => severity === "error");
  return error && toPrintable(error.detail);
}

/** Returns the reason why settings must not be shown, or undefined if there is none. Terraform prints an identity as it is. */
function checkStrings(settings: PlainObject): string | undefined {
  const strings = Object.values(settings)
    .flat()
    .filter((value) => typeof value === "string");
  if (strings.some((text) => locator.locate(text).length > 0)) return "A setting seems to contain a secret.";
  if (strings.some((text) => escapeCiCommands(sanitizeText(text)) !== text))
    return "A setting could control a terminal or a CI log.";
  return undefined;
}

const toPrintable = (text: string): string =>
  escapeCiCommands(shortenLongWords(sanitizeLine(locator.redact(text)), maxWordLength));

function omissionWarning(omissions: readonly Omission[]): Diagnostic {
  const lines = omissions.slice(0, maxNamedOmissions).map(({ name, reason }) => `- ${name}: ${reason}`);
  if (omissions.length > lines.length) lines.push(`- ${omissions.length - lines.length} more`);
  return warningDiagnostic(
    "survey-incomplete",
    "Some objects are not listed",
    `To manage these objects, correct them on the host or write their resources by hand:\n${lines.join("\n")}`,
  );
}

const limitWarning = (limit: number, count: number): Diagnostic =>
  warningDiagnostic(
    "survey-incomplete",
    "The list has reached its limit",
    `The list covers only the first ${limit} of ${count} objects. Set limit = ${count} in the list block.`,
  );
