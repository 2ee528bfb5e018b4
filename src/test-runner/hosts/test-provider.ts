/** @module Wraps the provider, so that a test reaches only its own hosts and never connects to a mock host. */

import type {
  DataSourceReadRequest,
  DataSourceReadResponse,
  PlanRequest,
  PlanResponse,
  Provider,
} from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { mergeLoginSettings } from "../../host/login/index.ts";
import { isLiveRead } from "../../resources/framework/kind.ts";
import { customFactsKind, factsData, factsKind, kinds } from "../../resources/index.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { withKey } from "../../values/address.ts";
import { getFields, getPath, getStringAt, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { fromPlain, isPlainObject, type PlainObject } from "../../values/plain-data.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { stringType } from "../../values/type.ts";
import { nullValue, objectValue, stringValue, unknownValue, type Value } from "../../values/value.ts";
import type { MockHost } from "./host-specification.ts";
import { buildMockFacts } from "./mock-facts.ts";
import { type CompletedObject, completeObject, listResultTypes } from "./mock-values.ts";
import type { TestHost } from "./test-hosts.ts";

/** A mock host with the address that the test has assigned to it. */
interface PlacedMock {
  readonly host: MockHost;
  readonly address: string;
  readonly facts: PlainObject;
}

const addressPath = at("ssh", "address");

/**
 * Wraps a provider for a test. Instances on mock hosts can only be planned, and only from an empty state.
 *
 * @param hosts the hosts of the test. Mock hosts must have passed `checkMockHost`.
 * @param isPlanOnly whether no apply follows the plan
 */
export function createTestProvider(
  provider: Provider,
  hosts: readonly TestHost[],
  isPlanOnly: boolean,
): Provider {
  const mocks = new Map<string | undefined, PlacedMock>();
  const routes = new Set<string | undefined>();
  for (const host of hosts) {
    const address = getStringAt(host.entry, at("address"))!;
    if (host.type !== "mock") routes.add(identifyRoute(host.entry));
    else mocks.set(address, { host, address, facts: buildMockFacts(host, address).object });
  }
  const findMock = (object: Value) => mocks.get(getStringAt(object, addressPath));

  /** An unknown login is checked when the apply plans the instance again. */
  const checkDeclared = (config: Value): Diagnostic | undefined => {
    const address = getPath(config, addressPath)?.data;
    if (typeof address !== "string" || mocks.has(address)) return undefined;
    const route = identifyRoute(getPath(config, at("ssh")));
    if (route === undefined || routes.has(route)) return undefined;
    return isSkippedByCondition(getFields(config)!) === true ? undefined : undeclaredHostError(address);
  };

  return {
    ...provider,
    async planResource(request) {
      const error = checkDeclared(request.config);
      if (error !== undefined) return refusePlan(request, error);
      const mock = findMock(request.config);
      const response = await (mock === undefined
        ? provider.planResource(request)
        : planOnMock(provider, mock, request));
      return isPlanOnly
        ? { ...response, diagnostics: response.diagnostics.map(failOnFalseAssertion) }
        : response;
    },
    async readData(request) {
      const error = checkDeclared(request.config);
      if (error !== undefined) return { state: nullValue(request.config.type), diagnostics: [error] };
      const mock = findMock(request.config);
      return mock === undefined ? provider.readData(request) : readOnMock(provider, mock, request);
    },
    listDeliveredFiles: async (type, planned) =>
      findMock(planned) === undefined ? provider.listDeliveredFiles?.(type, planned) : undefined,
  };
}

/**
 * Returns a key for the settings that select the machine, or undefined if the login cannot be used yet. The address is
 * not enough: `localhost` may be a virtual machine on one port, and the controller on another.
 */
function identifyRoute(ssh: Value | undefined): string | undefined {
  const login = mergeLoginSettings(ssh);
  if ("problem" in login) return undefined;
  const { transport, execCommand, proxyCommand, proxyJump, sshConfigFile, bastions = [] } = login;
  const hops = [...bastions, login].map(({ address, port }) => [address, port ?? 22]);
  return JSON.stringify([hops, transport === "local", execCommand, proxyCommand, proxyJump, sshConfigFile]);
}

async function planOnMock(provider: Provider, mock: PlacedMock, request: PlanRequest): Promise<PlanResponse> {
  // The core skips everything that needs the host while the address is unknown.
  const config = setPath(request.config, addressPath, unknownValue(stringType));
  const response = await provider.planResource({ ...request, config });
  if (hasErrors(response.diagnostics)) return response;
  // The review of the plan compares the steps that have the same address.
  const planned = setPath(response.planned, addressPath, stringValue(mock.address));
  const results = isSkippedByCondition(getFields(config)!) === false ? findResults(mock, request) : undefined;
  if (results === undefined) return { ...response, planned };
  const errors = results.problems.map((detail) =>
    errorDiagnostic("invalid-mock-host", "Invalid mock host", detail, { range: mock.host.range }),
  );
  return {
    ...response,
    planned: withAttributes(kinds.get(request.type)!.schema, planned, results.object),
    diagnostics: [...response.diagnostics, ...errors],
  };
}

/** A plan only warns about a false `assert` step, because the apply reports the error. */
const failOnFalseAssertion = (diagnostic: Diagnostic): Diagnostic =>
  diagnostic.code === "assertion-will-fail"
    ? { ...diagnostic, severity: "error", code: "assertion-failed", summary: "Assertion failed" }
    : diagnostic;

/** Returns the attributes that a step would read from the host, or undefined if the test does not give them. */
function findResults({ host, facts }: PlacedMock, request: PlanRequest): CompletedObject | undefined {
  const kind = kinds.get(request.type)!;
  if (kind.type === factsKind.type) return { object: facts, problems: [] };
  const { member, ownKey } = request.instance ?? {};
  if (member === undefined || kind.role !== "step") return undefined;
  // The first part of the name is the call of the module under test.
  const step = member.slice(member.indexOf("/") + 1);
  const name = [withKey(step, ownKey), step].find((one) => Object.hasOwn(host.reads, one));
  if (name === undefined) return undefined;
  const [given, path] = [host.reads[name], `reads[${JSON.stringify(name)}]`];
  if (!isLiveRead(kind) && kind.type !== customFactsKind.type)
    return {
      object: {},
      problems: [`${path} names a ${kind.name} step, which is not a read. Remove the entry.`],
    };
  if (!isPlainObject(given))
    return { object: {}, problems: [`${path} must be an object with the results of the ${kind.name} step.`] };
  const types = listResultTypes(kind.schema);
  const usual = Object.entries(usualResults).filter(([result]) => result in types);
  const { object, problems } = completeObject({ ...Object.fromEntries(usual), ...given }, types, path);
  return { object: isLiveRead(kind) ? { ...object, outdated: false } : object, problems };
}

/** The results of a successful read that a test need not repeat. */
const usualResults: PlainObject = { exists: true, exit_code: 0, stdout: "", stderr: "" };

function readOnMock(
  provider: Provider,
  { facts }: PlacedMock,
  { type, config }: DataSourceReadRequest,
): DataSourceReadResponse {
  const schema = provider.schema.dataSources.get(type)!;
  if (type === factsData.type) return { state: withAttributes(schema, config, facts), diagnostics: [] };
  const fields = [...getFields(config)!].map(([name, value]): [string, Value] => {
    const isResult = schema.attributes[name]?.computed && value.data === null;
    return [name, isResult ? unknownValue(value.type) : value];
  });
  return { state: objectValue(new Map(fields)), diagnostics: [] };
}

function withAttributes({ attributes }: BlockSchema, object: Value, values: PlainObject): Value {
  const fields = new Map(getFields(object));
  for (const [name, value] of Object.entries(values))
    fields.set(name, fromPlain(value, attributes[name]!.type));
  return objectValue(fields);
}

const refusePlan = ({ prior, priorPrivate }: PlanRequest, error: Diagnostic): PlanResponse => ({
  planned: prior,
  decision: { action: "none", reasons: [], edits: [], drift: [], requiresReplace: [] },
  requiresReplace: [],
  private: priorPrivate,
  diagnostics: [error],
});

const undeclaredHostError = (address: string): Diagnostic =>
  errorDiagnostic(
    "undeclared-test-host",
    "Host is not part of the test",
    `This would run on ${JSON.stringify(address)}, but the test declares no host with that address, port and connection method. Add such a host block and pass the host to the module, or disable the step with a variable.`,
    { attribute: addressPath },
  );
